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
    private readonly FenceAgentRunner _runner = new(settings.Directories);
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
        FenceTimeouts.Of(device, FenceProcedure.Text(action), settings.Timeout);

    /// <summary>Runs one action. Failures and cancellation are reported in the outcome.</summary>
    public async Task<(FenceOutcome Outcome, string Detail)> RunAsync(
        NodeName node, FenceDevice device, FenceAction action, CancellationToken cancellation)
    {
        FenceAgentExit exit = await _runner.RunAsync(
            device.Agent, FenceProcedure.Text(action), node, device.Options, output => FenceOutput.Mask(output, device, node),
            LimitOf(device, action), cancellation);
        FenceOutcome outcome = exit.Code is { } code ? FenceReply.OutcomeOf(action, code, exit.Output, exit.Detail)
            : exit.WasKilled ? FenceOutcome.TimedOut : FenceOutcome.Unstartable;
        return (outcome, (action, outcome) is (FenceAction.CheckKey, FenceOutcome.IsOff) ? FenceProcedure.KeyNotRegistered : exit.Detail);
    }
}
