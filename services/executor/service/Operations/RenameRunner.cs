using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Service.Guard;
using Quorate.Model.Holdings;

namespace Quorate.Executor.Service.Operations;

/// <summary>Gives running resources new names, without stopping or starting any.</summary>
internal sealed class RenameRunner(GuardClient guard, TreeRunner runner)
{
    /// <summary>Why the resources cannot keep running under the names of another tree; null if every monitor finds them by those.</summary>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<string?> ObstacleAsync(ServiceName service, LocalTree running, LocalTree wanted, CancellationToken cancellation)
    {
        if (running.Tree is not { } before || wanted.Tree is not { } after || !Renaming.IsPure(before, after))
        {
            return "more than names changed";
        }

        return Renaming.Obstacle(before, after)
            ?? (await runner.ProbeAsync(service, wanted.Monitor, cancellation) is { IsWhole: false } probe
                ? $"{probe.Resource} is not found running under the new names"
                : null);
    }

    /// <summary>Has the guard move the journal entry and the processes to the service's new name. Returns its refusal, or null.</summary>
    /// <exception cref="IOException">The guard is gone.</exception>
    public async Task<string?> JournalAsync(OperateService order, LocalTree wanted, CancellationToken cancellation)
    {
        GuardRequest.Begin begin =
            TreeRunner.BeginOf(order, wanted) with { RenamedFrom = order.RenamedFrom, RenamedBelowEpoch = order.RenamedBelowEpoch };
        try
        {
            await guard.BeginAsync(begin, cancellation);
            return null;
        }
        catch (GuardRefusedException refusal)
        {
            return refusal.Message;
        }
    }
}
