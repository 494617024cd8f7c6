using Quorate.Contracts;
using Quorate.Contracts.Commands;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Refusals;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Maintenance;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>Carries out one command that starts, resumes or cancels the roll, from HTTP or from the bus.</summary>
internal sealed class RollCommands(
    RollStateMachine machine, ReadinessQuery readiness, RollQuery query, RollWorker worker, CommandAudit audit, CommandAuthor author,
    TimeProvider time)
{
    private ClusterView? _status;
    private RollView? _plan;

    /// <summary>Reads the cluster, which must not happen in the command's transaction.</summary>
    public async Task PrepareAsync(ICommand command, CancellationToken ct)
    {
        _status = await readiness.StatusAsync(ct);
        _plan = command is StartRoll start && RollPlan.FaultOf(start, _status) is null
            ? await query.PlanAsync(_status, start.Nodes, ct) : null;
    }

    /// <summary>Publishes the result, and returns it. A copy of a command gets the first result.</summary>
    public async Task<CommandAnswered> ExecuteAsync(UnitOfWork work, ICommand command, CancellationToken ct)
    {
        ClusterView status = _status ?? throw new InvalidOperationException("the command was not prepared");
        if (!CommandIntake.IsUsable(command.RequestId))
        {
            return await PublishAsync(work, CommandResults.Refusal(command, [ApiInput.RequestIdExpected]));
        }

        RollSaga saga = await RollStore.ReadAsync(work, locks: true, ct);
        string name = CommandCatalogue.Of(command).Name;
        if (await OperationStore.FindAsync(work, command.RequestId, ct) is { } known)
        {
            return await PublishAsync(work, (known.Command == name ? OperationStore.AnswerIn(known) : null)
                ?? CommandResults.Refusal(command, [CommandIntake.UsedForAnother(known)]));
        }

        if (work.Delivery is { IsExpired: true })
        {
            return await PublishAsync(work, Refusal.Expired(command, null));
        }

        if (command is StartRoll && work.Delivery?.Unknown.Ignored is [var unknown, ..])
        {
            return await PublishAsync(work, CommandResults.Refusal(command, [$"a roll has no field {unknown}, only: {RollApi.Fields}"]));
        }

        (MassTransit.Event cause, Roll? next) = Propose(command, saga.Roll, status, work);
        await machine.RaiseAsync(saga, cause, next is null ? null : new(next));
        if ((saga.Refusal is { } refusal ? [refusal] : ObstaclesOf(command, status)) is [_, ..] reasons)
        {
            return await PublishAsync(work, CommandResults.Refusal(command, reasons));
        }

        await RollStore.WriteAsync(work, saga, ct);
        work.OnCommitted(worker.Wake);
        return await audit.RecordAsync(work, name, saga.Roll?.Reason ?? "", ct, command.RequestId);
    }

    private static async Task<CommandAnswered> PublishAsync(UnitOfWork work, CommandAnswered answer)
    {
        await work.Outbox.PublishAsync(answer, OperationRow.Cluster);
        return answer;
    }

    private (MassTransit.Event Cause, Roll? Next) Propose(ICommand command, Roll? last, ClusterView status, UnitOfWork work)
    {
        DateTimeOffset now = time.GetUtcNow();
        return command switch
        {
            StartRoll start => (machine.StartRequested, _plan is null ? null : new Roll
            {
                Id = CommandIntake.NewRequestId()[..12],
                Command = start.Command,
                Reboots = start.Reboots == true,
                IsForced = start.IsForced == true,
                TimeLimitSeconds = start.TimeLimitSeconds ?? RollPlan.TimeLimitSecondsDefault,
                Author = author.Of(work),
                ReportedLogin = author.LoginOf(work),
                StartedAt = now,
                StepSince = now,
                Nodes = [.. _plan.Nodes],
                Notes = [.. _plan.Notes],
                KnownFaults = [.. RollFaults.Of(status, excused: null)],
                Reason = $"the roll has begun, in the order {string.Join(", ", _plan.Nodes.Select(node => node.Name))}",
            }),
            ResumeRoll => (machine.ResumeRequested, last is null ? null : RollSteps.Resume(last, status, now)),
            _ => (machine.CancelRequested, last is null ? null : last with { EndedAt = now, Reason = Leftovers(last) }),
        };
    }

    private static string Leftovers(Roll roll) => roll is { Turn.WasDrained: false } && roll.Current() is { } node
        ? $"an operator has ended the roll. Check {node.Name}, where a command or a reboot may continue, "
            + $"then run: quorate undrain {ShellWord.Of(node.Name)} --return"
        : "an operator has ended the roll";

    private string[] ObstaclesOf(ICommand command, ClusterView status) => command switch
    {
        StartRoll start when RollPlan.FaultOf(start, status) is { } fault => [fault],
        StartRoll when RollFaults.OfModes(status).ToArray() is [_, ..] modes => [.. modes.Select(mode => $"no roll can run while {mode}")],
        StartRoll { IsForced: not true } when _plan is { Reason.Length: > 0 } =>
            [.. _plan.Reason.Split('\n'), "Nothing was changed. To roll in any case, add --force (isForced in the API)."],
        _ => [],
    };
}
