using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>Examines an operator's drain before the quorum service gets it. One instance serves one command.</summary>
internal sealed class DrainAdmission(ReadinessQuery readiness, ClusterQueries queries, TargetVerifier targets, UnitOfWorkFactory units)
{
    private ClusterView? _before;

    /// <summary>Why the drain is refused; empty if it is not.</summary>
    public IReadOnlyList<string> Refusal { get; private set; } = [];

    /// <summary>A copy of a command that was accepted is not examined again.</summary>
    public async Task ExamineAsync(DrainNode command, CancellationToken ct)
    {
        if (await units.Create().RunAsync((work, token) => OperationStore.FindAsync(work, command.RequestId, token), ct) is not null)
        {
            return;
        }

        await (command.IsForced == true ? Task.CompletedTask : targets.BeforeDrainAsync(command.Node, ct));
        _before = await (command.IsForced == true ? queries.ClusterAsync(ct) : readiness.StatusAsync(ct));
        if (command.IsForced != true
            && (await readiness.ReadAsync(_before, command.Node, command.AllowsRestart == true, ct)).Obstacles is [_, ..] obstacles)
        {
            Refusal = [.. obstacles, "Nothing was changed. To drain it in any case, add --force (isForced in the API)."];
        }
    }

    public Task NoteAsync(UnitOfWork work, NodeName node, CancellationToken ct) =>
        _before is null ? Task.CompletedTask : DrainStore.NoteAsync(work, node, _before, ct);
}
