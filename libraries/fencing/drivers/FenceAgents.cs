using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Hosting.Fencing;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Drivers;

/// <summary>Classifies fence devices by their installed agents, runs the agents and interprets their exit status.</summary>
internal sealed class FenceAgents(FenceAgentSettings settings) : IFenceAgents
{
    private readonly FenceAgentRunner _runner = new(settings.Directories) { ReplicaHome = settings.ReplicaHome };
    private readonly FenceMetadataSource _metadata = new(new FenceAgentRunner(settings.Directories));

    /// <summary>The node's methods, with every device classified by its agent's metadata.</summary>
    public async Task<ImmutableArray<FenceMethod>> MethodsOfAsync(ClusterNode node, CancellationToken cancellation)
    {
        Dictionary<string, FenceMetadata> metadata = [];
        foreach (string agent in node.FenceMethods.SelectMany(method => method.Devices).Select(device => device.Agent).Distinct())
        {
            metadata[agent] = FenceMetadata.From(await _metadata.ReadAsync(agent, cancellation));
        }

        return [.. node.FenceMethods.Select(method => method with
        {
            Devices = [.. method.Devices.Select(device => FenceClassifier.Classify(device, metadata[device.Agent], node.KeepsOnLeaseLoss))],
        })];
    }

    public TimeSpan LimitOf(FenceDevice device, FenceAction action) =>
        AgentLimitOf(device, action) + (LooksFirst(device, action) ? AgentLimitOf(device, FenceAction.Status) : TimeSpan.Zero);

    /// <summary>Runs one action. Failures and cancellation are reported in the outcome.</summary>
    public async Task<(FenceOutcome Outcome, string Detail)> RunAsync(
        NodeName node, FenceDevice device, FenceAction action, CancellationToken cancellation)
    {
        bool wasOff = LooksFirst(device, action)
            && (await RunAsync(node, device, FenceAction.Status, cancellation)).Outcome != FenceOutcome.IsOn;
        FenceAgentExit exit = await _runner.RunAsync(
            device.Agent, FenceProcedure.Text(action), node, device.Options, output => FenceOutput.Mask(output, device, node),
            AgentLimitOf(device, action), cancellation);
        FenceOutcome outcome = exit.Code is { } code ? FenceReply.OutcomeOf(action, code, exit.Output, exit.Detail)
            : exit.WasKilled ? FenceOutcome.TimedOut : FenceOutcome.Unstartable;
        return (action, outcome) switch
        {
            (FenceAction.CheckKey, FenceOutcome.IsOff) => (outcome, FenceProcedure.KeyNotRegistered),
            (FenceAction.Off, FenceOutcome.Done) when device is { PowerKind: not PowerKind.Plain, StaysOff: false }
                && (wasOff || FenceReply.WasOffAlready(exit.Output)) => (FenceOutcome.IsOff, exit.Detail),
            _ => (outcome, exit.Detail),
        };
    }

    /// <summary>The <c>off</c> of an agent such as fence_xvm does not say whether the guest was running.</summary>
    private static bool LooksFirst(FenceDevice device, FenceAction action) =>
        action == FenceAction.Off && device is { PowerKind: PowerKind.Hypervisor, StaysOff: false } && !PowerAgents.IsStandard(device);

    private TimeSpan AgentLimitOf(FenceDevice device, FenceAction action) =>
        FenceTimeouts.Of(device, FenceProcedure.Text(action), settings.Timeout);
}
