using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Agents;
using Quorate.Executor.Guard.Session;
using Quorate.Hosting.Files;

namespace Quorate.Executor.Guard;

/// <summary>Handles an executor's requests. Whatever may wait for a disk or an agent runs off the reading thread.</summary>
/// <param name="guard">Has the phase and the lease.</param>
/// <param name="parts">Its machine.</param>
/// <param name="journal">Its journal.</param>
/// <param name="runs">The work in progress, which an ending cancels.</param>
/// <param name="gate">The guard's lock, under which an incarnation ends.</param>
internal sealed class GuardRequests(Guard guard, GuardParts parts, ServiceJournal journal, Runs runs, Lock gate)
{
    /// <summary>The newest begin of each service, completed once it is on disk or refused; under the gate.</summary>
    private readonly Dictionary<ServiceName, Task> _begins = [];

    /// <summary>One write at a time; held while the disk works.</summary>
    private readonly Lock _onLeaseLossDisk = new();

    public void Serve(IExecutorConnection session)
    {
        parts.Watch?.Changed = unit =>
        {
            // The gate keeps it out of a greeting.
            lock (gate)
            {
                session.Send(new GuardReport.UnitChanged { Unit = unit });
            }
        };
        session.Start(request => Take(session, request), (id, problem) => Refuse(session, id, "a line", problem));
    }

    private void Take(IExecutorConnection session, GuardRequest request)
    {
        guard.Silence.Heard();
        switch (request)
        {
            case GuardRequest.Lease lease:
                guard.Renew(lease);
                break;
            case GuardRequest.Cancel cancel:
                runs.Cancel(session, cancel.Id);
                break;
            case GuardRequest.Run run:
                TakeRun(session, run);
                break;
            case GuardRequest.Begin begin:
                TakeBegin(session, begin);
                break;
            case GuardRequest.Finish finish:
                TakeFinish(session, finish);
                break;
            case GuardRequest.SetOnLeaseLoss set:
                TakeSetOnLeaseLoss(session, set);
                break;
            case GuardRequest.Reserve reserve when parts.Reservations is { } reservations:
                TakeReserve(session, reserve, reservations);
                break;
            case GuardRequest.End end:
                TakeEnd(session, end, end.Id, end.Reason, isLeaving: false);
                break;
            case GuardRequest.Leave leave:
                TakeEnd(session, leave, leave.Id, leave.Reason, isLeaving: true);
                break;
            default:
                Refuse(session, 0, request.GetType().Name, "this guard does not support the request");
                break;
        }
    }

    private bool HasLease() => guard.State.HasLease(parts.Clock.Now);

    private string? RefuseIncarnation(GuardRequest request) => guard.State.Refuse(request.Incarnation);

    /// <summary>Off the reading thread: it writes, and a disk may hang.</summary>
    private void TakeSetOnLeaseLoss(IExecutorConnection session, GuardRequest.SetOnLeaseLoss set)
    {
        if (runs.TryBegin(session, set.Id, cancellation => SetOnLeaseLossAsync(session, set, cancellation)) is { } refusal)
        {
            Refuse(session, set.Id, NameOf(set), refusal);
        }
    }

    private void TakeReserve(IExecutorConnection session, GuardRequest.Reserve reserve, Units.UnitReservations reservations)
    {
        const string Name = "to reserve units";
        string? refusal = reserve.Units.All(Model.Resources.AgentCall.IsUnitName) ? RefuseIncarnation(reserve) : "a name is invalid";
        refusal ??= runs.TryBegin(session, reserve.Id, async cancellation =>
            Answer(session, reserve.Id, Name, await reservations.ReserveAsync(reserve.Units, cancellation)));
        if (refusal is not null)
        {
            Refuse(session, reserve.Id, Name, refusal);
        }
    }

    /// <summary>Stop counts from now on and is written then; what is weaker is written first, so that nobody who comes later enforces too little.</summary>
    private Task SetOnLeaseLossAsync(IExecutorConnection session, GuardRequest.SetOnLeaseLoss set, CancellationToken cancellation)
    {
        bool isStop = set.OnLeaseLoss == OnLeaseLoss.Stop;
        string? refusal = ActByOnLeaseLoss(set, acts: isStop, cancellation) ?? TryWrite(set.OnLeaseLoss);
        Answer(session, set.Id, NameOf(set), refusal ?? (isStop ? null : ActByOnLeaseLoss(set, acts: true, cancellation)));
        return Task.CompletedTask;
    }

    private string? ActByOnLeaseLoss(GuardRequest.SetOnLeaseLoss set, bool acts, CancellationToken cancellation)
    {
        lock (gate)
        {
            // Cancelled with its executor: the next one was told what was done until then.
            string? refusal = cancellation.IsCancellationRequested ? "it was cancelled"
                : guard.State.RefusePolicy(set, parts.Clock.Now);
            if (refusal is null && acts)
            {
                guard.Enforce(set.OnLeaseLoss, set.RideThroughMilliseconds);
            }

            return refusal;
        }
    }

    private string? TryWrite(OnLeaseLoss onLeaseLoss)
    {
        try
        {
            lock (_onLeaseLossDisk)
            {
                parts.Disk.WriteOnLeaseLoss(onLeaseLoss);
            }

            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            parts.Log.JournalUnwritable("the lease loss policy", failure.Message);
            return $"the policy cannot be written: {failure.Message}";
        }
    }

    /// <summary>Off the reading thread, checks included: a disk that hangs must not keep the leases behind this line waiting.</summary>
    private void TakeRun(IExecutorConnection session, GuardRequest.Run run)
    {
        Task begun = JournalRules.HarmlessActions.Contains(run.Invocation.Action) ? Task.CompletedTask : BegunOf(run.Service);
        if ((AgentRunner.Refusal(run.Invocation) ?? runs.TryBegin(session, run.Id, cancellation => RunAsync(session, run, begun, cancellation))) is { } refusal)
        {
            Refuse(session, run.Id, NameOf(run), refusal);
        }
    }

    /// <summary>The end of the incarnation cancels it, whether its agent runs already or not.</summary>
    private async Task RunAsync(IExecutorConnection session, GuardRequest.Run run, Task begun, CancellationToken cancellation)
    {
        // An executor that does not wait for the answer to its begin gets no agent run before the disk has it either (rule S9).
        await begun;
        bool wasAtRest = UnstartedResources.IsAtRest(journal.Find(run.Service), run.Invocation.Resource);
        if (await CheckRunAsync(run) is { } refusal)
        {
            Refuse(session, run.Id, NameOf(run), refusal);
            return;
        }

        TimeSpan limit = TimeSpan.FromMilliseconds(AgentTimeouts.CeilingMilliseconds);
        AgentResult result = await parts.Agents.RunAsync(run.Service, journal.Find(run.Service), run.Invocation, limit, null, cancellation);
        if (run.Invocation.Action == "stop" && result.IsSuccess)
        {
            journal.NoteStopped(run.Service, run.Invocation.Resource);
        }
        else if (run.Invocation.Action == "start" && wasAtRest && AgentMeaning.IsRefusal(result))
        {
            journal.NoteUnstarted(run.Service, run.Invocation.Resource);
        }

        session.Send(new GuardReport.Ran { Id = run.Id, Result = result });
    }

    private async Task<string?> CheckRunAsync(GuardRequest.Run run)
    {
        bool isFirstSight = false;
        string? refusal;

        // Before the gate: a disk that hangs must not keep the lease's end waiting.
        bool isInstalled = !JournalRules.HarmlessActions.Contains(run.Invocation.Action) && parts.Agents.IsInstalled(run.Invocation);
        lock (gate)
        {
            JournalEntry? known = journal.Find(run.Service);
            refusal = RefuseIncarnation(run) ?? JournalRules.RefuseRun(known, run, HasLease());
            if (refusal is null && isInstalled && known is not null)
            {
                isFirstSight = known.Missing.Concat(UnstartedResources.Settled(known)).Contains(run.Invocation.Resource);
                journal.Remember(UnstartedResources.Without(known, run.Invocation.Resource));
            }
        }

        // An agent installed since the start was begun: from now on its resource may run, and the disk knows before it does.
        return refusal ?? (isFirstSight ? await TryWriteAsync(run.Service) : null);
    }

    /// <summary>Off the reading thread, as a run: it writes, and a disk may hang.</summary>
    private void TakeBegin(IExecutorConnection session, GuardRequest.Begin begin)
    {
        string? refusal = null;
        foreach (AgentInvocation invocation in begin.Stop.Concat(begin.Monitor))
        {
            refusal ??= AgentRunner.Refusal(invocation);
        }

        Task before = BegunOf(begin.Service);
        TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        refusal ??= runs.TryBegin(session, begin.Id, async cancellation =>
        {
            await before;
            await (begin.RenamedFrom is { } old
                ? RenameAsync(session, begin, old, cancellation)
                : BeginAsync(session, begin, cancellation));
            begun.SetResult();
        });
        if (refusal is not null)
        {
            Refuse(session, begin.Id, NameOf(begin), refusal);
            return;
        }

        lock (gate)
        {
            _begins[begin.Service] = begun.Task;
        }
    }

    private async Task RenameAsync(IExecutorConnection session, GuardRequest.Begin begin, ServiceName old, CancellationToken cancellation)
    {
        string? refusal = await new JournalRename(journal, parts.Agents.Groups, gate).RunAsync(
            begin, old, () => cancellation.IsCancellationRequested ? "it was cancelled" : RefuseIncarnation(begin), HasLease);
        Answer(session, begin.Id, NameOf(begin), refusal);
    }

    /// <summary>What of a service comes later has to wait for this.</summary>
    private Task BegunOf(ServiceName service)
    {
        lock (gate)
        {
            return _begins.GetValueOrDefault(service, Task.CompletedTask);
        }
    }

    private async Task BeginAsync(IExecutorConnection session, GuardRequest.Begin begin, CancellationToken cancellation)
    {
        ImmutableArray<string> missing =
            [.. begin.Stop.Concat(begin.Monitor).Where(invocation => !parts.Agents.IsInstalled(invocation)).Select(invocation => invocation.Resource).Distinct()];
        string? refusal;
        JournalEntry? known;
        JournalEntry? begun = null;
        lock (gate)
        {
            known = journal.Find(begin.Service);

            // Cancelled with its executor: the next one was told the journal without it.
            refusal = cancellation.IsCancellationRequested ? "it was cancelled"
                : RefuseIncarnation(begin) ?? JournalRules.RefuseBegin(known, begin, HasLease());
            if (refusal is null)
            {
                begun = JournalRules.AfterBegin(known, begin, missing);
                journal.Remember(begun);
            }
        }

        refusal ??= await TryWriteAsync(begin.Service, JournalRules.MustBeDurable(known, begin));
        lock (gate)
        {
            refusal ??= RefuseIncarnation(begin);
            if (refusal is not null && begun is not null && guard.State.IsServing)
            {
                // Refused, so nothing of it will run: what was begun before is in force again.
                journal.TakeBack(begun, known);
            }
        }

        Answer(session, begin.Id, NameOf(begin), refusal);
    }

    /// <summary>Off the reading thread: a kill may take its time.</summary>
    private void TakeFinish(IExecutorConnection session, GuardRequest.Finish finish)
    {
        Task begun = BegunOf(finish.Service);
        if (runs.TryBegin(session, finish.Id, _ => FinishAsync(session, finish, begun)) is { } refusal)
        {
            Refuse(session, finish.Id, NameOf(finish), refusal);
        }
    }

    private async Task FinishAsync(IExecutorConnection session, GuardRequest.Finish finish, Task begun)
    {
        await begun;
        if (CheckFinish(finish) is { } early)
        {
            Refuse(session, finish.Id, NameOf(finish), early);
            return;
        }

        bool isEmpty = !finish.IsStopProven
            || await parts.Containment.KillAsync(
                parts.Agents.Groups.Of(finish.Service), TimeSpan.FromMilliseconds(parts.Options.StopDeadlineMilliseconds));
        string? refusal = isEmpty ? null : "the service is not stopped: one of its processes cannot be killed";
        lock (gate)
        {
            refusal ??= CheckFinish(finish);
            if (refusal is null && journal.Find(finish.Service) is { } known)
            {
                journal.Remember(JournalRules.AfterFinish(known, finish));
            }
        }

        Answer(session, finish.Id, NameOf(finish), refusal ?? await TryWriteAsync(finish.Service, isRequired: false));
    }

    private static string NameOf(GuardRequest.SetOnLeaseLoss set) => $"{set.OnLeaseLoss} on lease loss";

    private static string NameOf(GuardRequest.Run run) => $"{run.Invocation.Action} of {run.Invocation.Resource}";

    private static string NameOf(GuardRequest.Begin begin) => $"{begin.Action} of {begin.Service} in epoch {begin.Epoch}";

    private static string NameOf(GuardRequest.Finish finish) => $"the end of epoch {finish.Epoch} of {finish.Service}";

    private string? CheckFinish(GuardRequest.Finish finish)
    {
        lock (gate)
        {
            return RefuseIncarnation(finish) ?? JournalRules.RefuseFinish(journal.Find(finish.Service), finish);
        }
    }

    private void TakeEnd(IExecutorConnection session, GuardRequest request, long id, string reason, bool isLeaving)
    {
        if (guard.End(session, request.Incarnation, reason, isLeaving) is { } refusal)
        {
            Refuse(session, id, isLeaving ? "to leave" : "to end", refusal);
        }
    }

    /// <summary>Writes the service's journal as it is in memory; the reason where the disk refuses. The gate is not held: a disk may hang.</summary>
    private async Task<string?> TryWriteAsync(ServiceName service, bool isRequired = true)
    {
        if (await journal.SaveAsync(service, isRequired) is not { } failure)
        {
            return null;
        }

        parts.Log.JournalUnwritable(service.Value, failure.Message);
        return isRequired || !DiskWriter.IsOutage(failure) ? $"the journal cannot be written: {failure.Message}" : null;
    }

    private void Answer(IExecutorConnection session, long id, string request, string? refusal)
    {
        if (refusal is null)
        {
            session.Send(new GuardReport.Done { Id = id });
        }
        else
        {
            Refuse(session, id, request, refusal);
        }
    }

    private void Refuse(IExecutorConnection session, long id, string request, string reason)
    {
        parts.Log.RequestRefused(request, reason);
        session.Send(new GuardReport.Refused { Id = id, Reason = reason });
    }
}
