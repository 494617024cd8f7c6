using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Maintenance;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Maintenance;

/// <summary>Observes the cluster for a running roll, and stores the next step. All replicas do so; the first one counts.</summary>
internal sealed class RollWorker(
    UnitOfWorkFactory units, RollStateMachine machine, ReadinessQuery readiness, NodeInspections inspections, CommandIntake intake,
    ConfigurationHolder configuration, IBusSender bus, TimeProvider time, ILogger<RollWorker> logger) : BackgroundService
{
    private static readonly TimeSpan IdleInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StepInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(3);

    private readonly Wakeup _commanded = new(time, Wakeup.OnThreadPool);
    private Task? _command;
    private bool _isRunning;

    public void Wake() => _commanded.Raise();

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => new PeriodicLoop("Advancing the roll", time, logger)
    {
        PausesFirst = true,
        IsOutage = static failure => PeriodicLoop.IsDatabaseOutage(failure) || failure is RowUnreadableException,
        LogFailure = Log.TickFailed,
    }.RunAsync(
        AdvanceAsync, ct => _commanded.WaitAsync(_command ?? _commanded.Next, _isRunning ? StepInterval : IdleInterval, ct), stoppingToken);

    private async Task AdvanceAsync(CancellationToken ct)
    {
        _command = _commanded.Next;
        RollSaga seen = await units.Create().RunAsync((work, token) => RollStore.ReadAsync(work, locks: false, token), ct);
        _isRunning = seen.IsRunning;
        if (seen is not { IsRunning: true, Roll: { } roll })
        {
            return;
        }

        NodeName name = (roll.Current() ?? roll.Nodes[^1]).Name;
        RollSituation situation = await ObserveAsync(roll, name, ct);
        RollDecision decision = RollSteps.Next(roll, situation);
        if (await units.Create().RunAsync((work, token) => ApplyAsync(work, seen.Version, decision, situation.Status, token), ct)
            && situation.Status.Nodes.FirstOrDefault(node => node.Name == name)?.Incarnation is { } incarnation)
        {
            // Not through the outbox, from which a reboot could arrive long after the roll was paused.
            string queue = QueueNames.ToExecutor(name, incarnation);
            await (decision.Order switch
            {
                RunRollCommand run => bus.AskAsync(run, queue, ct),
                RebootMachine reboot => bus.AskAsync(reboot, queue, ct),
                _ => Task.CompletedTask,
            });
        }
    }

    private async Task<RollSituation> ObserveAsync(Roll roll, NodeName name, CancellationToken ct)
    {
        List<OperationRow?> requests = [];
        foreach (string id in roll.OpenRequests)
        {
            requests.Add(await units.Create().RunAsync((work, token) => OperationStore.FindAsync(work, id, token), ct));
        }

        ClusterView status = await readiness.StatusAsync(ct);
        NodeInspection? inspection = roll.Current()?.Step is RollStep.Deciding or RollStep.Running
            && status.Nodes.FirstOrDefault(node => node.Name == name) is { } current
                ? await inspections.AskAsync(current, new() { Id = NodeInspections.NewId(), Roll = roll.Id }, NodeTimeout, ct)
                : null;
        return new(status, await readiness.ReadAsync(status, name, allowsRestart: false, ct), time.GetUtcNow())
        {
            Inspection = inspection,
            HasOpenRequests = requests.Exists(request => request is { State: not OperationRow.Answered }),
            Results = [.. requests.OfType<OperationRow>().Select(OperationStore.AnswerIn).OfType<CommandAnswered>()],
        };
    }

    /// <returns>False if the roll has changed since it was observed.</returns>
    private async Task<bool> ApplyAsync(UnitOfWork work, long version, RollDecision decision, ClusterView status, CancellationToken ct)
    {
        RollSaga saga = await RollStore.ReadAsync(work, locks: true, ct);
        if (saga.Version != version)
        {
            return false;
        }

        if (decision.Outcome != RollOutcome.Continue || RollStore.DocumentOf(decision.Next) != RollStore.DocumentOf(saga.Roll))
        {
            await machine.RaiseAsync(saga, machine.Observed, decision);
            await RollStore.WriteAsync(work, saga, ct);
        }

        foreach (RollRequest request in decision.Requests)
        {
            await (request.Command == OrderName.Drain ? DrainStore.NoteAsync(work, request.Node, status, ct) : Task.CompletedTask);
            bool migrates = request.Service is { } service && configuration.Current.FindService(service) is { } definition
                && Lifecycle.IsMigratory(definition);
            OperationRow order = new()
            {
                RequestId = request.Id, Command = migrates ? "migrate" : request.Command, Service = request.Service?.Value ?? "",
                Node = request.Node.Value, Author = decision.Next.Author, ReportedLogin = decision.Next.ReportedLogin,
                AllowsRestart = request.Command == OrderName.Drain && decision.Next.IsForced ? 1 : 0,
            };
            await intake.PublishAsync(work, order, ct);
        }

        return true;
    }
}
