using System.Runtime.InteropServices;
using Quorate.Executor.Guard;
using Quorate.Executor.Guard.Agents;
using Quorate.Executor.Guard.Clones;
using Quorate.Executor.Guard.Containers;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Journal;
using Quorate.Executor.Guard.Native;
using Quorate.Executor.Guard.Session;
using Quorate.Executor.Guard.Units;
using Quorate.Executor.Guard.Verification;
using Quorate.Executor.Guard.Watchdogs;
using Quorate.Hosting.Processes;

const int Done = 0;
const int BadUsage = 2;
const int Unusable = 3;
const PosixSignal UserSignalOne = (PosixSignal)10;
const PosixSignal UserSignalTwo = (PosixSignal)12;

if (args is ["--tool", var tool, .. var arguments])
{
    return await ToolProgram.RunAsync(tool, arguments, new LinuxSystem().Clock);
}

if (GuardOptions.Parse(args, out string problem) is not { } options)
{
    using LogWriter usage = new("-");
    foreach (string line in GuardOptions.Usage.Split('\n'))
    {
        usage.Plain(line);
    }

    new Log(usage.Add).BadOption(problem); // Last, so that it ends a container's log.

    return BadUsage;
}

using LogWriter output = new(options.Node.Value);
Log log = new(output.Add);
LinuxSystem system = new();
while (true)
{
    try
    {
        return await RunAsync();
    }
    catch (Exception failure) when (failure is StateDirectoryException or WatchdogException)
    {
        log.StateUnusable(failure.Message);
        if (failure is StateDirectoryException { IsInUse: true } || options.IsDestroying || !await KeepsPromiseAsync())
        {
            return Unusable;
        }
    }
}

// What an earlier guard left may run on (an address, a mount), and quorum counts on the reboot that this one promised (rule S7). So it tries again, and
// the node is destroyed when the time is over.
async Task<bool> KeepsPromiseAsync()
{
    TimeSpan retryPause = TimeSpan.FromSeconds(1);
    StopPromise left = StopDeadlineFile.Read(options.StateDirectory, log);
    if (!left.IsRebooting || left.Deadline == 0 || !StateDirectory.MayHaveLeft(options.StateDirectory, options.RuntimeDirectory))
    {
        return false;
    }

    if (left.Deadline > system.Clock.Now)
    {
        await Task.Delay(retryPause);
        return true;
    }

    Escalation.Reboot("cannot verify that the previous guard's services have stopped without its state directory", system, log);
    return false; // it did not reboot: whoever started this guard starts the next
}

async Task<int> RunAsync()
{
    using StateDirectory state = StateDirectory.Take(options.StateDirectory, options.RuntimeDirectory);
    string guardId = state.ReadOrMintId();
    IContainment containment = Containments.Choose(options.Containment, guardId, state.Location, log);
    int code = options.IsDestroying ? await DestroyAsync(containment) : await GuardAsync(state, containment);
    if (options.IsDestroying)
    {
        StopDeadlineFile.Delete(state.Location); // a machine that starts again has another clock
    }

    containment.Close();
    return code;
}

static async Task<int> DestroyAsync(IContainment containment) =>
    await containment.KillAsync(ContainedGroup.Everything, TimeSpan.FromSeconds(5)) ? Done : Unusable;

async Task<int> GuardAsync(StateDirectory state, IContainment containment)
{
    Children children = new();
    ToolDirectory tools = new(state.Location);
    AgentRunner runner = new(new AgentLookup(options.AgentDirectories),
        containment, children, new OutputPump(), state.AgentTemporaryDirectory)
    {
        Tools = tools,
    };
    SystemdConnection systemd = new();
    UnitWatch watch = new(systemd);
    using UnitReservations reservations = new(systemd, runner, state.Location, log);
    Guard guard;
    try
    {
        ContainerRunner verified = new(new VerifyingRunner(runner, containment, systemd, watch, log), runner, log);
        CloneRunner agents = new(verified, options.Node, tools.AttributeFile, system.Clock);
        guard = new(new GuardParts(options, log, system, state, new StopDeadlineFile(state.Location, log), containment, agents)
        {
            Watch = watch,
            Reservations = reservations,
        });
        FeedWatchdog(guard);
    }
    catch (Exception failure) when (failure is StateDirectoryException or WatchdogException)
    {
        // Without its journal nothing can be stopped or proven. What an earlier guard left must not run on unwatched all the same.
        await DestroyAsync(containment);
        throw;
    }

    using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => OnSignal(guard, signal, options.IsServing));
    using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => OnSignal(guard, signal, options.IsServing));
    using PosixSignalRegistration hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => Pass(log, signal, "SIGHUP"));
    using PosixSignalRegistration userOne = PosixSignalRegistration.Create(UserSignalOne, signal => Pass(log, signal, "SIGUSR1"));
    using PosixSignalRegistration userTwo = PosixSignalRegistration.Create(UserSignalTwo, signal => Pass(log, signal, "SIGUSR2"));
    log.GuardStarted(containment.Name, state.Location);
    guard.Start();
    if (options.IsServing)
    {
        await ServeAsync(guard);
    }
    else
    {
        ExecutorSupervisor executor =
            new(guard, new ExecutorLauncher(options, containment, children).Start, containment, system.Clock, log);
        guard.KillExecutor = executor.Kill;
        GuardPriority.LockMemory(log);
        using IDisposable trimming = HeapTrimming.Start(TimeSpan.FromMinutes(1));
        Systemd.NotifyReady(log.NotNotified);
        LoopWatchdog.Start(log.NotNotified, guard.AwaitTurn);
        await executor.KeepAsync();
    }

    guard.Settle();
    return Done;
}

// Only once its state was read: from the moment it is open, only a guard that works keeps this machine from being reset.
void FeedWatchdog(Guard guard)
{
    IEnumerable<string> paths = options.UsesNoWatchdog ? []
        : options.Watchdog is { } named ? [named] : WatchdogChoice.Of(WatchdogTrust.ReadSystemFile).Where(File.Exists);
    string? unusable = null;
    foreach (string path in paths)
    {
        try
        {
            WatchdogDevice device = WatchdogDevice.Open(path, options.WatchdogTimeoutSeconds);
            log.WatchdogArmed(path, device.Timeout, TimeSpan.FromSeconds(options.WatchdogTimeoutSeconds));
            WatchdogTrust trust = device.ReadTrust();
            if (trust.Limitation is { } limitation)
            {
                log.WatchdogLimited(path, limitation);
            }

            guard.Use(device, trust).Start();
            LockupPanic.Enable(trust, "/proc/sys/kernel", log);
            return;
        }
        catch (WatchdogException failure) when (options.Watchdog is null)
        {
            unusable ??= failure.Message;
        }
    }

    if (unusable is not null)
    {
        log.NoWatchdog(unusable);
    }
}

static async Task ServeAsync(Guard guard)
{
    TimeSpan lastLinesTimeMax = TimeSpan.FromSeconds(2);
    ExecutorSession session = new(input: 0, output: 1);
    _ = guard.Attach(session);
    await Task.WhenAny(session.Closed, guard.Left);
    guard.Leave("the host process disconnected");
    await guard.Left;
    await session.DrainAsync(lastLinesTimeMax);
}

// The daemon before this one read its configuration again, or wrote down what it knew. Unhandled, each of them would end all services of the node.
static void Pass(Log log, PosixSignalContext signal, string name)
{
    signal.Cancel = true;
    log.SignalIgnored(name);
}

static void OnSignal(Guard guard, PosixSignalContext signal, bool isServing)
{
    signal.Cancel = true;
    string reason = $"shutdown requested ({signal.Signal})";
    if (isServing)
    {
        // A terminal tells the host at the same time, and all its nodes with it.
        guard.Leave(reason);
    }
    else
    {
        guard.HandOver(reason);
    }
}
