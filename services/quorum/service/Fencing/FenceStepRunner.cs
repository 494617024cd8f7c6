using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Runs one step of a <see cref="FenceProcedure"/>, and describes it for the fence log.</summary>
/// <param name="agents">Run the devices.</param>
/// <param name="replica">The name under which the log shows the step.</param>
/// <param name="time">The clock.</param>
internal sealed class FenceStepRunner(IFenceAgents agents, string replica, TimeProvider time)
{
    public async Task<(FenceResult Result, FenceAttempted Attempt)> RunAsync(
        NodeName node, Incarnation incarnation, int round, ImmutableArray<FenceMethod> methods, FenceStep.Run run,
        CancellationToken cancellation)
    {
        FenceDevice device = methods[run.Method].Devices[run.Device];
        (DateTimeOffset at, long began) = (time.GetUtcNow(), time.GetTimestamp());
        (FenceOutcome outcome, string detail) = await agents.RunAsync(node, device, run.Action, cancellation);
        FenceAttempted attempt = new()
        {
            Node = node,
            Incarnation = incarnation,
            Round = round,
            Method = methods[run.Method].Name,
            Device = device.Name,
            Agent = device.Agent,
            Action = FenceProcedure.Text(run.Action),
            Outcome = outcome.ToText(),
            Detail = detail,
            At = at,
            DurationMilliseconds = (long)time.GetElapsedTime(began).TotalMilliseconds,
            Replica = replica,
        };
        return (new(run.Method, run.Device, run.Action, outcome, detail), attempt);
    }
}
