using Quorate.Machine.Core;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Brokers;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Engines.Etcd;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Returning;
using Quorate.Machine.Service.Rotating;

namespace Quorate.Machine.Service.Repair;

/// <summary>quorate-repair.service: checks this server, repairs its engines, and writes the <see cref="ServerReport"/>.</summary>
internal static class RepairService
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MachineInterval = TimeSpan.FromSeconds(30);

    /// <summary>Ends when it is cancelled, or with the first unexpected failure.</summary>
    public static async Task RunAsync(LocalMachine machine, Action onReady)
    {
        IEngine[] engines = IEngine.Of(machine);
        EngineWatch[] watches = [.. engines.Select(engine => new EngineWatch(engine.CreateRepair(), machine))];
        MachineChecks checks = new([.. engines.Select(engine => engine.Unit)], machine);
        FlushWatch flushes = new(machine);
        LayoutWatch layout = new(machine);
        DefinitionWatch definitions = new(machine);
        SubscriberWatch subscribers = new(machine);
        BelongingWatch belonging = new(machine);
        IgnoredSettingsWatch settings = new(machine);
        Lock reporting = new();
        bool IsEngineDown() => watches.Any(watch => watch.Problem is not null);
        onReady();

        async Task CheckAsync(EngineWatch watch)
        {
            bool wasDown = watch.Problem is not null;
            await watch.CheckAsync();
            if (watch.Problem is not null)
            {
                machine.Alarm.Raise();
            }

            await (wasDown != (watch.Problem is not null) ? ReportAsync() : Task.CompletedTask);
        }

        Task ReportAsync()
        {
            if (!watches.All(watch => watch.HasResult))
            {
                return Task.CompletedTask;
            }

            using Lock.Scope held = reporting.EnterScope();
            ClusterRecord cluster = machine.Cluster;
            ServerProblem[] problems =
            [
                .. layout.Problems(cluster), .. TermWatch.Problems(machine.Standing), .. checks.Problems(), .. belonging.Problems,
                .. watches.Select(watch => watch.Problem).Append(definitions.Problem).Append(PasswordWatch.Problem(cluster))
                    .Append(flushes.Problem).Append(settings.Problem).OfType<ServerProblem>(), .. subscribers.Problems,
            ];
            string[] kinds = [.. engines.Select(engine => engine.Unit.Kind)];
            ServerReport report = new(machine.Node, cluster.JoinedServers(), kinds, machine.Host.Time.GetUtcNow(), problems)
            {
                IsPair = cluster.IsPair, Witness = cluster.Witness,
                ActiveBroker = machine.Store.FindActiveBroker() is [_, ..] active ? active : null,
            };
            machine.Host.Write(new(MachinePaths.ReportFile, MachineJson.Write(report)));
            return Task.CompletedTask;
        }

        // Each engine has its own loop, so that a long repair delays no other check.
        Task[] loops =
        [
            machine.FollowAlarmAsync(),
            EtcdAlarm.RunAsync(() => machine.Cluster.RunsDatabase(machine.Node) ? EtcdCluster.OfPatroni(machine) : null, machine),
            .. watches.Select(watch => Loops.RepeatAsync(() => CheckAsync(watch), CheckInterval, machine, isLong: true)),
            Loops.RepeatAsync(new PrimaryWatch(machine).CheckAsync, PrimaryWatch.Interval, machine, isLong: true),
            Loops.RepeatAsync(subscribers.CheckAsync, SubscriberWatch.Interval, machine, isLong: true),
            Loops.RepeatAsync(new DrainWatch(machine).CheckAsync, CheckInterval, machine),
            Loops.RepeatAsync(new TermWatch(machine).CheckAsync, ReportInterval, machine, isLong: true),
            Loops.RepeatAsync(() => CertificateWatch.CheckAsync(machine), CheckInterval, machine, calmPause: MachineInterval),
            Loops.RepeatAsync(new PasswordWatch(machine).CheckAsync, ReportInterval, machine, isLong: true),
            Loops.RepeatAsync(() => PermissionWatch.CheckAsync(machine), MachineInterval, machine, isLong: true),
            Loops.RepeatAsync(definitions.CheckAsync, CheckInterval, machine, isLong: true),
            Loops.RepeatAsync(() => Task.Run(flushes.CheckAsync), FlushHistory.Interval, machine, isLong: true, calmPause: MachineInterval),
            Loops.RepeatAsync(settings.CheckAsync, IgnoredSettingsWatch.Interval, machine),
            Loops.RepeatAsync(layout.CheckAsync, CheckInterval, machine),
            Loops.RepeatAsync(() => checks.CheckAsync(IsEngineDown()), MachineInterval, machine, isLong: true),
            Loops.RepeatAsync(() => belonging.CheckAsync(IsEngineDown() || layout.LacksPeer), BelongingWatch.Interval, machine),
            Loops.RepeatAsync(ReportAsync, ReportInterval, machine),
        ];
        await await Task.WhenAny(loops);
    }

    /// <summary>On a witness, at a server's request: checks and repairs etcd until it works, for a limited time.</summary>
    public static async Task RepairEtcdAsync(LocalMachine machine)
    {
        using IDisposable held = await machine.Store.LockAsync("witness");
        EngineWatch watch = new(new EtcdRepair(machine), machine);
        await Retry.UntilAsync("etcd", async () =>
        {
            await watch.CheckAsync();
            return watch.Problem is null;
        }, machine);
    }

    /// <summary>For another process: ends the repairs that are under way, does some work, and starts the service again.</summary>
    public static async Task WhileStoppedAsync(LocalMachine machine, Func<Task> work)
    {
        await machine.Uncancelled().Units.StopAsync(MachineLayout.RepairUnit);
        try
        {
            await work();
        }
        finally
        {
            await machine.Uncancelled().Units.BeginStartAsync(MachineLayout.RepairUnit);
        }
    }
}
