using Quorate.Cli.Setup;
using Quorate.Cli.Survival;

namespace Quorate.Cli.Repair;

/// <summary>quorate-repair.service: checks this server, repairs its engines, and writes the <see cref="ServerReport"/>.</summary>
internal static class RepairService
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MachineInterval = TimeSpan.FromSeconds(30);

    public static async Task RunAsync(CancellationToken stopping)
    {
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        CancellationToken cancellation = stop.Token;
        string node = MachineStore.State().Node;
        await using Engines engines = new(node, cancellation);
        EngineWatch[] watches = [.. engines.All.Select(engine => new EngineWatch(engine, node, cancellation))];
        MachineChecks machine = new(node, [.. engines.All.Select(engine => engine.Unit)], cancellation);
        LayoutWatch layout = new(node, cancellation);
        await using DrainWatch drain = new(node, cancellation);

        Task ReportAsync()
        {
            ClusterRecord cluster = MachineStore.Cluster();
            ServerProblem[] problems =
            [
                .. layout.Problems(cluster), .. TermWatch.Problems(TermStanding.Read()), .. machine.Problems(),
                .. watches.Select(watch => watch.Problem).OfType<ServerProblem>(),
            ];
            string[] kinds = [.. engines.All.Select(engine => engine.Unit.Kind)];
            new ServerReport(node, cluster.JoinedServers(), kinds, DateTimeOffset.UtcNow, problems)
            {
                IsPair = cluster.IsPair, Witness = cluster.Witness,
            }.Write();
            return Task.CompletedTask;
        }

        // Each engine has its own loop, so that a long repair delays no other check.
        Task[] loops =
        [
            .. watches.Select(watch => RepeatAsync(watch.CheckAsync, CheckInterval, cancellation)),
            RepeatAsync(drain.CheckAsync, CheckInterval, cancellation),
            RepeatAsync(new TermWatch(node, cancellation).CheckAsync, ReportInterval, cancellation),
            RepeatAsync(layout.CheckAsync, CheckInterval, cancellation),
            RepeatAsync(() => machine.CheckAsync(watches.Any(watch => watch.Problem is not null)), MachineInterval, cancellation),
            RepeatAsync(() => watches.All(watch => watch.HasResult) ? ReportAsync() : Task.CompletedTask, ReportInterval, cancellation),
        ];
        await Task.WhenAny(loops);
        await stop.CancelAsync();
        await Task.WhenAll(loops);
    }

    /// <summary>On a witness, at a server's request: checks and repairs etcd until it works, for a limited time.</summary>
    public static async Task RepairEtcdAsync(CancellationToken cancellation)
    {
        await using FileStream held = await MachineStore.LockAsync("witness", cancellation);
        string node = MachineStore.State().Node;
        EngineWatch watch = new(new EtcdRepair(node, cancellation), node, cancellation);
        await Retry.UntilAsync("etcd", async () =>
        {
            await watch.CheckAsync();
            return watch.Problem is null;
        }, cancellation);
    }

    /// <summary>For another process: ends the repairs that are under way, does some work, and starts the service again.</summary>
    public static async Task WhileStoppedAsync(Func<Task> work)
    {
        await SystemProgram.RunAsync(["systemctl", "stop", "quorate-repair"], CancellationToken.None);
        try
        {
            await work();
        }
        finally
        {
            await SystemProgram.RunAsync(["systemctl", "start", "--no-block", "quorate-repair"], CancellationToken.None);
        }
    }

    /// <summary>Repeats a step until cancelled, also after an expected failure.</summary>
    public static async Task RepeatAsync(Func<Task> step, TimeSpan pause, CancellationToken cancellation)
    {
        string? lastFailure = null;
        while (!cancellation.IsCancellationRequested)
        {
            try
            {
                await step();
                lastFailure = null;
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure) when (SetupException.IsExpected(failure))
            {
                if (failure.Message != lastFailure)
                {
                    RepairLog.Write(RepairLog.Warning, $"a check or repair failed, and will be repeated: {failure.Message}");
                }

                lastFailure = failure.Message;
            }

            await Task.Delay(pause, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}

/// <summary>The engines that this server runs, in start order.</summary>
internal sealed class Engines : IAsyncDisposable
{
    private readonly BrokerRepair _broker;

    public Engines(string node, CancellationToken cancellation)
    {
        _broker = new(node, cancellation);
        ClusterRecord cluster = MachineStore.Cluster();
        (bool Runs, IEngineRepair Engine)[] engines =
        [
            (cluster.RunsEtcd(node), new EtcdRepair(node, cancellation)),
            (cluster.RunsDatabase(node), new DatabaseRepair(node, cancellation)),
            (cluster.RunsBroker(node), _broker),
        ];
        All = [.. engines.Where(entry => entry.Runs).Select(entry => entry.Engine)];
    }

    public IReadOnlyList<IEngineRepair> All { get; }

    public ValueTask DisposeAsync() => _broker.DisposeAsync();
}

/// <summary>Writes to the journal, with a syslog priority.</summary>
internal static class RepairLog
{
    public const int Warning = 4;
    public const int Notice = 5;

    private const int BriefCharactersMax = 200;

    public static void Write(int priority, string text) => Console.WriteLine($"<{priority}>{text.ReplaceLineEndings(" ")}");

    public static string Brief(Exception failure) =>
        string.Concat(failure.Message.ReplaceLineEndings(" ").Take(BriefCharactersMax)).TrimEnd('.', ' ');
}
