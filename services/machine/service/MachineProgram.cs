using System.Runtime.InteropServices;
using Quorate.Hosting.Processes;
using Quorate.Machine.Service.Brokers;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Joining;
using Quorate.Machine.Service.Pair;
using Quorate.Machine.Service.Repair;
using Quorate.Machine.Service.Returning;

namespace Quorate.Machine.Service;

/// <summary>quorate-machine. The units run each job as a process of its own, so that a stuck repair cannot delay the pair.</summary>
internal static class MachineProgram
{
    private static readonly TimeSpan TrimInterval = TimeSpan.FromSeconds(40);

    private static async Task<int> Main(string[] args)
    {
        using CancellationTokenSource stop = new();
        using PosixSignalRegistration termination = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            stop.Cancel();
        });
        using IDisposable trimming = HeapTrimming.Start(TrimInterval);
        LocalMachine machine = new(new LinuxHost(Log), stop.Token);
        try
        {
            await (args switch
            {
                ["repair"] => RepairService.RunAsync(machine, ReportReady),
                ["watch-peer"] => new PairService(machine).RunAsync(ReportReady),
                ["proxy"] => BrokerProxy.RunAsync(machine, ReportReady),
                ["serve"] => SetupServer.ServeAsync(machine),
                ["maintain"] => MachineRefresh.MaintainAsync(machine),
                ["check"] => CheckAsync(machine),
                ["hosts"] => HostsFile.RestoreAsync(machine),
                ["depart"] => Departure.RunAsync(machine),

                ["compose"] => machine.Store.WriteAsync(
                    [new(HostCompose.File, HostCompose.Of(machine.Store.FindCluster() is null ? null : machine.Layout))]),
                // Quorate suspends a unit that it stops itself. It has then handed over already, or the engine does not work.
                ["hand-over", var kind] =>
                    Array.Find(IEngine.Of(machine), engine => engine.Unit.Kind == kind && !engine.Unit.IsSuspended(machine))
                    ?.HandOverAsync() ?? Task.CompletedTask,
                _ => throw new SetupException(
                    "usage: quorate-machine repair|watch-peer|proxy|serve|maintain|check|hosts|depart|compose|hand-over ENGINE"),
            });
            return 0;
        }
        catch (Exception failure) when (Failure.IsExpected(failure) || failure is OperationCanceledException)
        {
            Log(LogEvent.Warning, failure.Message);
            return 1;
        }
    }

    private static async Task CheckAsync(LocalMachine machine)
    {
        await HostsFile.RestoreAsync(machine);
        await ListenAddress.CheckAtBootAsync(machine);
        await new BootCheck(machine).RunAsync(ReportReady);
    }

    private static void ReportReady()
    {
        Systemd.NotifyReady(text => Log(LogEvent.Warning, text));
        LoopWatchdog.Start(text => Log(LogEvent.Warning, text));
        Environment.SetEnvironmentVariable(Systemd.NotifyVariable, null);
    }

    private static void Log(LogEvent id, string text) => Console.Error.WriteLine(
        LogLayout.Format(id < LogEvent.Warning ? "info" : "warn", "Quorate.Machine", (int)id, text.Trim(), Systemd.LogsToJournal()));
}
