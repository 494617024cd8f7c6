using Quorate.Contracts;
using Quorate.Hosting.Fencing;
using Quorate.Model.Fencing;

namespace Quorate.Executor.Service.Fencing;

/// <summary>Switches a fence device on for this node and verifies the result.</summary>
internal sealed class UnfenceAgents(NodeName node, FenceAgentRunner runner, TimeSpan baseLimit)
{
    private static readonly TimeSpan PermissionPollInterval = TimeSpan.FromMilliseconds(100);

    private readonly FenceMetadataSource _metadata = new(runner);

    /// <summary>Runs <c>on</c>, then <c>status</c>, where the agent has them. Kills the agent when permission ends.</summary>
    /// <returns>The failure; null on success.</returns>
    public async Task<string?> SwitchOnAsync(FenceDevice configured, Func<bool> isPermitted, CancellationToken cancellation)
    {
        FenceMetadata metadata = FenceMetadata.From(await _metadata.ReadAsync(configured.Agent, cancellation));
        FenceDevice device = FenceClassifier.Classify(configured, metadata);
        foreach (string action in ((string[])["on", "status"]).Where(metadata.Actions.Contains))
        {
            FenceAgentExit? exit = isPermitted() ? await RunAsync(device, action, isPermitted, cancellation) : null;
            cancellation.ThrowIfCancellationRequested();
            if (exit is null || !isPermitted())
            {
                return $"device {device.Name}: interrupted, because the node has no lease or is being fenced";
            }

            if (exit.Code != 0)
            {
                return (action, exit.Code) is ("status", 2)
                    ? $"device {device.Name} still reports off"
                    : $"device {device.Name}, {action} failed ({exit.Detail})";
            }
        }

        return null;
    }

    private async Task<FenceAgentExit> RunAsync(FenceDevice device, string action, Func<bool> isPermitted, CancellationToken cancellation)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<FenceAgentExit> run = runner.RunAsync(
            device.Agent, action, node, device.Options, output => FenceOutput.Mask(output, device, node),
            FenceTimeouts.Of(device, action, baseLimit), stop.Token);
        while (!run.IsCompleted && isPermitted())
        {
            await Task.WhenAny(run, Task.Delay(PermissionPollInterval, CancellationToken.None));
        }

        await stop.CancelAsync();
        return await run;
    }
}
