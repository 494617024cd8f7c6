using System.Runtime.InteropServices;
using Quorate.Executor.Service;
using Quorate.Executor.Service.Guard;
using Quorate.Hosting;
using Quorate.Hosting.Settings;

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

static async Task<int> RunAsync(GuardClient guard, string[] args)
{
    // Whoever signals a unit signals all of its processes. What the guard lets pass ends no executor either.
    using PosixSignalRegistration hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, static signal => signal.Cancel = true);
    using PosixSignalRegistration userOne = PosixSignalRegistration.Create((PosixSignal)10, static signal => signal.Cancel = true); // SIGUSR1
    using PosixSignalRegistration userTwo = PosixSignalRegistration.Create((PosixSignal)12, static signal => signal.Cancel = true); // SIGUSR2
    await using GuardClient connection = guard;
    IHost host = ProgramBuilder.Node(args, builder => Prepare(builder, guard), ExecutorHost.WhyNotReady);
    await using IAsyncDisposable disposal = (IAsyncDisposable)host; // as every host is; its bus has to be disposed so
    return ExitCodeOf(await ProgramRun.RunAsync(host, "executor"), host.Services);
}

// Whoever could not start has left nothing cleanly.
static int ExitCodeOf(int run, IServiceProvider services) => run == 0 ? ExecutorHost.ExitCodeOf(services) : run;

static void Prepare(IHostApplicationBuilder builder, GuardClient guard)
{
    builder.Logging.ClearProviders();
    builder.Logging.AddQuorateConsole();
    builder.Services.Configure<Microsoft.Extensions.Logging.Console.ConsoleLoggerOptions>(console => console.LogToStandardErrorThreshold = LogLevel.Trace);
    ExecutorHost.Configure(builder, guard);
}
