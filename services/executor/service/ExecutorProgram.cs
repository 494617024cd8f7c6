using System.Runtime.InteropServices;
using Microsoft.Extensions.Logging.Console;
using Quorate.Executor.Service.Guard;
using Quorate.Hosting;
using Quorate.Hosting.Settings;

namespace Quorate.Executor.Service;

/// <summary>quorate-executor.</summary>
internal static class ExecutorProgram
{
    public static async Task<int> Main(string[] args)
    {
        WarmUp.Begin();

        // Standard input and output belong to the guard, which is this program's parent. Whatever else writes goes to standard error.
        GuardClient guard = new(Console.OpenStandardInput(), Console.OpenStandardOutput());
        Console.SetOut(Console.Error);

        try
        {
            return await RunAsync(guard, args);
        }
        catch (SettingsException failure)
        {
            return await ProgramRun.RefuseAsync(Console.Error, failure);
        }
    }

    private static async Task<int> RunAsync(GuardClient guard, string[] args)
    {
        // Whoever signals a unit signals all of its processes. What the guard lets pass ends no executor either.
        using PosixSignalRegistration hangUp = Ignore(PosixSignal.SIGHUP);
        using PosixSignalRegistration userOne = Ignore((PosixSignal)10); // SIGUSR1
        using PosixSignalRegistration userTwo = Ignore((PosixSignal)12); // SIGUSR2
        await using GuardClient connection = guard;
        IHost host = ProgramBuilder.Node(args, builder => Prepare(builder, guard), ExecutorHost.WhyNotReady);
        await using IAsyncDisposable disposal = (IAsyncDisposable)host; // as every host is; its bus has to be disposed so
        return ExitCodeOf(await ProgramRun.RunAsync(host, "executor"), host.Services);
    }

    private static PosixSignalRegistration Ignore(PosixSignal number) =>
        PosixSignalRegistration.Create(number, static signal => signal.Cancel = true);

    // Whoever could not start has left nothing cleanly.
    private static int ExitCodeOf(int run, IServiceProvider services) => run == 0 ? ExecutorHost.ExitCodeOf(services) : run;

    private static void Prepare(IHostApplicationBuilder builder, GuardClient guard)
    {
        builder.Logging.ClearProviders();
        builder.Logging.AddQuorateConsole();
        builder.Services.Configure<ConsoleLoggerOptions>(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
        ExecutorHost.Configure(builder, guard);
    }
}
