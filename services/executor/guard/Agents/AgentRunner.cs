using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Guard.Clones;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Native;
using Quorate.Model.Resources;

namespace Quorate.Executor.Guard.Agents;

/// <summary>Runs one agent: contained, bounded in time and output, with an environment of its own.</summary>
internal sealed class AgentRunner(AgentLookup lookup, IContainment containment, Children children, OutputPump pump, string temporaryDirectory)
{
    /// <summary>The PATH of every agent.</summary>
    public const string SearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <summary>How long a killed agent may take to be gone; longer only in uninterruptible sleep.</summary>
    private static readonly TimeSpan KillTimeMax = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Enters the cgroup and becomes the agent. All values are arguments, none is part of the text, so that nothing in them is
    /// ever read as shell. It is 125 when the cgroup cannot be entered, 126 or 127 when the agent cannot be executed: then it has not run.
    /// </summary>
    private const string EnterAndBecome = "echo 0 >\"$1\" || exit 125; shift; exec \"$@\"";

    private const string EntranceName = "quorate-run";
    private const int CannotEnterExitCode = 125;
    private const int CannotExecuteExitCode = 127;
    private const string ExitReasonPrefix = "ocf-exit-reason:";
    private const string VariablePrefix = "OCF_";

    private readonly int _noInput = Libc.Open("/dev/null", Libc.OpenReadWrite | Libc.OpenCloseOnExec);
    private long _runs;

    public ServiceGroups Groups { get; } = new();

    /// <summary>The tools for the agents of clones; null for none.</summary>
    public ToolDirectory? Tools { get; init; }

    /// <summary>The agent's file; null, with the reason, where it cannot run.</summary>
    public string? Find(AgentInvocation invocation, out string problem) => lookup.Find(invocation, out problem);

    /// <inheritdoc cref="AgentLookup.Candidates"/>
    public IReadOnlyList<string> PathsOf(AgentInvocation invocation) => lookup.Candidates(invocation, out _);

    /// <summary>The agents' HA_RSCTMP.</summary>
    public string TemporaryDirectory => temporaryDirectory;

    /// <inheritdoc cref="AgentLookup.FindProgram"/>
    public string? FindProgram(string name) => lookup.FindProgram(name);

    /// <summary>What is wrong with a request to run; null where nothing is.</summary>
    public static string? Refusal(AgentInvocation invocation)
    {
        if (invocation.TimeoutMilliseconds is < 1 or > AgentTimeouts.CeilingMilliseconds)
        {
            return $"a timeout of {invocation.TimeoutMilliseconds} ms is outside 1 to {AgentTimeouts.CeilingMilliseconds}";
        }

        if (invocation.Action.Length == 0 || !invocation.Action.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_'))
        {
            return $"'{invocation.Action}' is not a valid action";
        }

        if (invocation.Argument?.Contains('\0') == true)
        {
            return "an argument holds a NUL";
        }

        foreach ((string name, string value) in invocation.Environment)
        {
            if (!name.StartsWith(VariablePrefix, StringComparison.Ordinal) || name.Contains('=') || name.Contains('\0') || value.Contains('\0'))
            {
                return $"'{name}' cannot be passed to an agent: only OCF_ variables without NUL are allowed";
            }
        }

        return null;
    }

    /// <summary>Runs the agent to its end.</summary>
    /// <param name="service">In whose group it runs, unless it is about a file system that services share.</param>
    /// <param name="invocation">What to run.</param>
    /// <param name="limit">The bound; the invocation's own where that is shorter.</param>
    /// <param name="cancellation">Kills the run.</param>
    /// <param name="killLimit">How long a killed run is waited for; at most 5 s, which is also the default.</param>
    public async Task<AgentResult> RunAsync(
        ServiceName service, AgentInvocation invocation, TimeSpan limit, CancellationToken cancellation, TimeSpan? killLimit = null)
    {
        if (lookup.Find(invocation, out string problem) is not { } file)
        {
            return new AgentResult { End = AgentEnd.Missing, ExitCode = (int)OcfExitCode.NotInstalled, Reason = problem };
        }

        string[] command = invocation switch
        {
            { Class: AgentClass.Lsb } => [.. InitScript.Command(invocation.File, file), invocation.Action],
            { Argument: { } argument } => [file, invocation.Action, argument],
            _ => [file, invocation.Action],
        };
        return await ExecuteAsync(service, invocation, command, limit, killLimit, cancellation);
    }

    /// <summary>Runs a system program for a resource, with the containment and environment of its agent.</summary>
    public Task<AgentResult> RunProgramAsync(
        ServiceName service, AgentInvocation owner, string[] command, TimeSpan limit, TimeSpan killLimit, CancellationToken cancellation) =>
        FindProgram(command[0]) is { } file
            ? ExecuteAsync(service, owner, [file, .. command[1..]], limit, killLimit, cancellation)
            : Task.FromResult(new AgentResult { End = AgentEnd.Missing, Reason = $"{command[0]} is not installed" });

    private async Task<AgentResult> ExecuteAsync(
        ServiceName service, AgentInvocation invocation, string[] command, TimeSpan limit, TimeSpan? killLimit,
        CancellationToken cancellation)
    {
        if (cancellation.IsCancellationRequested)
        {
            return new AgentResult { End = AgentEnd.Cancelled, Reason = "cancelled before it began" };
        }

        // What keeps a shared file system mounted (FUSE) must outlive the service that happened to mount it.
        ContainedGroup group = (SharedFileSystem.Is(invocation) ? ContainedGroup.SharedFileSystems : Groups.Of(service)).Run(Interlocked.Increment(ref _runs));
        long started = Stopwatch.GetTimestamp();
        Started run;
        try
        {
            run = Start(group, command, invocation);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return new AgentResult { End = AgentEnd.NotStarted, Reason = failure.Message };
        }

        TimeSpan bound = TimeSpan.FromMilliseconds(Math.Min(invocation.TimeoutMilliseconds, limit.TotalMilliseconds));
        AgentEnd? killed = await WaitAsync(run, group, bound, killLimit < KillTimeMax ? killLimit.Value : KillTimeMax, cancellation);
        await Task.WhenAll(pump.TakeAsync(run.Output), pump.TakeAsync(run.Errors));
        containment.DiscardIfEmpty(group);
        return ToResult(run, killed, bound, Stopwatch.GetElapsedTime(started)) with
        {
            Facts = AgentFacts.Read(invocation, run.Output.Text),
        };
    }

    private Started Start(ContainedGroup group, string[] agent, AgentInvocation invocation)
    {
        string? entrance = containment.Open(group);
        string[] arguments = entrance is null ? agent : ["/bin/sh", "-c", EnterAndBecome, EntranceName, entrance, .. agent];
        PipePair output = PipePair.Create(isReadNonBlocking: true);
        PipePair errors = PipePair.Create(isReadNonBlocking: true);
        OutputSink outputSink = pump.Add(output.ReadEnd);
        OutputSink errorSink = pump.Add(errors.ReadEnd);
        try
        {
            Child child = GuardPriority.SpawnAgent(arguments, command =>
                children.Spawn(command, EnvironmentOf(group, agent[0], invocation), _noInput, output.WriteEnd, errors.WriteEnd));
            return new Started(child, outputSink, errorSink);
        }
        finally
        {
            _ = Libc.Close(output.WriteEnd);
            _ = Libc.Close(errors.WriteEnd);
        }
    }

    private List<string> EnvironmentOf(ContainedGroup group, string file, AgentInvocation invocation)
    {
        ToolDirectory? tools = invocation.InClone is not null || (invocation.HasTools && Tools?.CanPrepare() == true) ? Tools : null;
        bool isAsUnderPacemaker = (tools is not null && invocation.InClone is not null) || invocation.HasPacemakerEnvironment;
        List<string> environment =
        [
            .. tools?.Prepare() ?? [],
            tools is null ? $"PATH={SearchPath}" : $"PATH={tools.Location}:{SearchPath}",
            "LC_ALL=C",
            "HOME=/",
            "HA_logfacility=none",
            "HA_debug=0",
            $"HA_RSCTMP={(isAsUnderPacemaker ? ToolDirectory.MachineTemporary() : null) ?? temporaryDirectory}",
            $"OCF_ROOT={RootOf(file)}",
            containment.Mark(group),
            .. AgentFacts.Variables(invocation),
        ];
        if (invocation.Class == AgentClass.Lsb)
        {
            // Debian's init scripts else hand over to systemd, outside this service's group.
            environment.Add("SYSTEMCTL_SKIP_REDIRECT=1");
        }

        environment.AddRange(invocation.Environment.Where(variable => variable.Key != "OCF_ROOT").Select(variable => $"{variable.Key}={variable.Value}"));
        return environment;
    }

    /// <summary>The directory above <c>resource.d</c> where it also has the shell functions, else the usual one.</summary>
    private static string RootOf(string file)
    {
        int position = file.IndexOf("/resource.d/", StringComparison.Ordinal);
        string root = position > 0 ? file[..position] : AgentLookup.DefaultDirectory;
        return Directory.Exists(Path.Combine(root, "lib")) ? root : AgentLookup.DefaultDirectory;
    }

    /// <summary>Waits for the end, by itself or by force; null where it ended by itself.</summary>
    private async Task<AgentEnd?> WaitAsync(Started run, ContainedGroup group, TimeSpan bound, TimeSpan killLimit, CancellationToken cancellation)
    {
        try
        {
            await run.Child.Exited.WaitAsync(bound, cancellation);
            return null;
        }
        catch (Exception over) when (over is TimeoutException or OperationCanceledException)
        {
            children.Kill(run.Child);
            Task gone = Task.WhenAll(containment.KillAsync(group, killLimit), run.Child.Exited);
            await Task.WhenAny(gone, Task.Delay(killLimit, CancellationToken.None));
            return over is TimeoutException ? AgentEnd.TimedOut : AgentEnd.Cancelled;
        }
    }

    private static AgentResult ToResult(Started run, AgentEnd? killed, TimeSpan bound, TimeSpan duration)
    {
        ChildExit? exit = run.Child.Exit;

        // An exit code of the shell before it became the agent says nothing about the resource.
        bool hasNotBegun = exit is { ExitCode: >= CannotEnterExitCode and <= CannotExecuteExitCode }
            && run.Errors.Text.StartsWith($"{EntranceName}:", StringComparison.Ordinal);
        AgentEnd end = killed ?? (hasNotBegun ? AgentEnd.NotStarted : exit is { Signal: not null } ? AgentEnd.Signalled : AgentEnd.Exited);
        string errors = run.Errors.Text;
        string reason = end switch
        {
            AgentEnd.TimedOut when exit is null => $"killed after {bound.TotalMilliseconds:F0} ms, but the process hangs in the kernel",
            AgentEnd.TimedOut => $"still running after {bound.TotalMilliseconds:F0} ms; killed with its child processes",
            AgentEnd.NotStarted => errors.Trim(),
            _ when ExitReason(run.Errors.Tail) is { Length: > 0 } last => last,
            _ => ExitReason(errors),
        };
        return new AgentResult
        {
            End = end,
            ExitCode = end == AgentEnd.Exited ? exit?.ExitCode : null,
            Signal = end == AgentEnd.Signalled ? exit?.Signal : null,
            Reason = reason,
            Output = run.Output.Text,
            Errors = errors,
            OutputTail = run.Output.Tail,
            ErrorsTail = run.Errors.Tail,
            DroppedBytes = run.Output.Dropped + run.Errors.Dropped,
            DurationMilliseconds = (long)duration.TotalMilliseconds,
        };
    }

    private static string ExitReason(string errors)
    {
        int start = errors.LastIndexOf(ExitReasonPrefix, StringComparison.Ordinal);
        return start < 0 ? "" : errors[(start + ExitReasonPrefix.Length)..].Split('\n')[0].Trim();
    }

    private sealed record Started(Child Child, OutputSink Output, OutputSink Errors);
}
