using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Containers;
using Quorate.Model;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Derives resource states and reports from the agent results of one service. No cluster decision depends on it.</summary>
internal sealed class ResourceTracker(ServiceName service, NodeName node, Func<long> epoch, Action<AgentRun> report, TimeProvider time)
{
    private const string Started = "started";
    private const string Stopped = "stopped";
    private const string Failed = "failed";
    private const string Status = "status";

    /// <summary>After this many consecutive failures, a check is reported once per <see cref="RepeatInterval"/>.</summary>
    private const int BurstMax = 5;

    /// <summary>Below the scheduler's timeout.</summary>
    private const int LogsTimeoutMilliseconds = 3_000;

    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _resources = [];
    private readonly HashSet<string> _secrets = [];
    private long? _failedEpoch;

    public IReadOnlyList<ResourceStatus> States()
    {
        lock (_gate)
        {
            return [.. _resources.Select(pair =>
                new ResourceStatus { Resource = pair.Key, State = pair.Value.State, LastCheckAt = pair.Value.CheckedAt })];
        }
    }

    /// <summary>True if the last action or probe has left the resource stopped.</summary>
    public bool IsStopped(string resource) => States().Any(status => status.Resource == resource && status.State == Stopped);

    /// <summary>The time since its last good result. Null for a unit, whose end systemd reports at once.</summary>
    public TimeSpan? SinceWorked(string resource)
    {
        lock (_gate)
        {
            return _resources.GetValueOrDefault(resource)?.WorkedAt is { } at ? time.GetElapsedTime(at) : null;
        }
    }

    /// <summary>The current output of the containers and units that run here.</summary>
    public async Task<AgentRun[]> ReadOutputAsync(Func<AgentInvocation, Task<AgentResult>> execute)
    {
        AgentInvocation[] runs;
        lock (_gate)
        {
            runs = [.. _resources.Values.Where(entry => entry.State != Stopped).Select(entry => entry.Logged).OfType<AgentInvocation>()];
        }

        AgentResult[] results = await Task.WhenAll(runs.Select(run =>
            execute(run with { Action = ContainerTarget.LogsAction, TimeoutMilliseconds = LogsTimeoutMilliseconds, InClone = null })));
        lock (_gate)
        {
            return [.. runs.Zip(results).Where(read => read.Second is { IsSuccess: true, Output.Length: > 0 }).Select(read =>
                RunOf(read.First.Resource, "logs", $"output of {read.First.Resource}") with
                {
                    Stdout = AgentOutput.Of(read.Second, _secrets).Stdout, Stderr = [], IsTruncated = false,
                })];
        }
    }

    public void Begin(AgentInvocation run)
    {
        lock (_gate)
        {
            if (!IsCheck(run) || !_resources.ContainsKey(run.Resource))
            {
                _secrets.UnionWith(AgentOutput.SecretsOf(run));
            }

            if (run.Action is "start" or "stop")
            {
                _resources[run.Resource] = new Entry { State = run.Action == "start" ? "starting" : "stopping" };
            }
        }
    }

    /// <summary>Records a result.</summary>
    /// <param name="run">The invocation.</param>
    /// <param name="result">As the guard returned it.</param>
    /// <param name="isPeriodic">True for a status check. For a probe, "not running" is no failure.</param>
    /// <returns>The result with a masked reason. A failure without a reason gets the last line of output.</returns>
    public AgentResult End(AgentInvocation run, AgentResult result, bool isPeriodic)
    {
        lock (_gate)
        {
            bool isGood = IsCheck(run) ? AgentMeaning.Judge(run.Class, result) == ResourceRunState.Running
                : run.Action == "stop" ? AgentMeaning.IsStopped(result) : AgentMeaning.IsStarted(run.Class, result);
            if (result.Reason.Length > 0)
            {
                result = result with { Reason = SecretText.Mask(PlainText.Line(result.Reason), _secrets) };
            }

            Entry entry = EntryOf(run.Resource);
            entry.Logged = run.Class == AgentClass.Systemd || ContainerTarget.Of(run) is not null ? run : null;
            bool isRoutine = isPeriodic && isGood && entry.FailuresInRow == 0;
            entry.Output = isRoutine ? AgentOutput.Empty : AgentOutput.Of(result, _secrets);
            if (result.End != AgentEnd.Cancelled)
            {
                entry.State = StateAfter(entry.State, run, result, isGood, isPeriodic);
                entry.CheckedAt = IsCheck(run) ? time.GetUtcNow() : entry.CheckedAt;
                entry.WorkedAt = isGood && run.Class != AgentClass.Systemd ? time.GetTimestamp() : entry.WorkedAt;
                if (!isRoutine && (isPeriodic || !IsCheck(run)))
                {
                    Report(entry, run, result, isGood);
                }
            }

            // Standard error goes to the node's log, which is often forwarded.
            return isGood || result.IsSuccess ? result : result with
            {
                Reason = result.Reason.Length > 0 ? result.Reason : entry.Output.LastLine,
                Errors = SecretText.Mask(PlainText.Lines(result.Errors), _secrets),
            };
        }
    }

    /// <summary>Reports a failed operation that no agent's result explains, such as a stop that cannot be verified.</summary>
    public void End(OperationEnded ended)
    {
        lock (_gate)
        {
            if (ended is { Outcome: OperationOutcome.Failed, Action: not NodeAction.Probe }
                && (_failedEpoch != ended.Epoch || (ended.Resource is { } named && EntryOf(named).FailuresInRow == 0)))
            {
                Fail(ended.Resource ?? service.Value, ended.Action.ToString().ToLowerInvariant(), ended.ExitCode, ended.Detail);
            }
        }
    }

    /// <summary>Reports a status failure that no periodic check found, as after a restart of the executor.</summary>
    public void StatusFailed(string resource, int? exitCode, string detail)
    {
        lock (_gate)
        {
            if (_failedEpoch != epoch())
            {
                Fail(resource, Status, exitCode, detail);
            }
        }
    }

    private static bool IsCheck(AgentInvocation run) => run.Action is Status or "monitor";

    private static string StateAfter(string state, AgentInvocation run, AgentResult result, bool isGood, bool isPeriodic) => run switch
    {
        _ when IsCheck(run) && !isPeriodic => AgentMeaning.Judge(run.Class, result) switch
        {
            ResourceRunState.NotRunning => Stopped,
            ResourceRunState.Running when state != Failed => Started,
            _ => state,
        },
        _ when !isGood => Failed,
        { Action: "stop" or "migrate" or "migrate_to" } => Stopped,
        { Action: "validate-all" } => state,
        { Class: AgentClass.Ocf } when AgentMeaning.IsDegraded(run.Class, result) => "degraded",
        _ => Started,
    };

    private void Report(Entry entry, AgentInvocation run, AgentResult result, bool isGood)
    {
        entry.FailuresInRow = isGood ? 0 : entry.FailuresInRow + 1;
        AgentRun ran = RunOf(run.Resource, IsCheck(run) ? Status : run.Action, AgentMeaning.Describe(run, result)) with
        {
            ExitCode = result.ExitCode,
            DurationMilliseconds = result.DurationMilliseconds,
        };
        if (isGood)
        {
            if (IsCheck(run) || ran.Stdout.Count + ran.Stderr.Count > 0)
            {
                report(ran);
            }

            return;
        }

        _failedEpoch = ran.Epoch;
        entry.Unreported++;
        if (entry.FailuresInRow <= BurstMax || time.GetElapsedTime(entry.ReportedAt) >= RepeatInterval)
        {
            report(ran with { Failures = entry.Unreported });
            (entry.Unreported, entry.ReportedAt) = (0, time.GetTimestamp());
        }
    }

    private void Fail(string resource, string action, int? exitCode, string detail)
    {
        (EntryOf(resource).State, _failedEpoch) = (Failed, epoch());
        report(RunOf(resource, action, $"{action} of {resource} failed: {detail}") with { Failures = 1, ExitCode = exitCode });
    }

    private AgentRun RunOf(string resource, string action, string summary) => new()
    {
        Id = Guid.NewGuid().ToString("N"),
        Service = service,
        Resource = resource,
        Action = action,
        Node = node,
        Epoch = epoch(),
        At = time.GetUtcNow(),
        Failures = 0,
        Summary = PlainText.Shorten(PlainText.Line(summary), 2 * AgentOutput.LineLengthMax),
        Stdout = EntryOf(resource).Output.Stdout,
        Stderr = EntryOf(resource).Output.Stderr,
        IsTruncated = EntryOf(resource).Output.IsTruncated,
    };

    private Entry EntryOf(string resource) => _resources.TryGetValue(resource, out Entry? known) ? known : _resources[resource] = new();

    private sealed class Entry
    {
        public string State { get; set; } = "unknown";

        public DateTimeOffset? CheckedAt { get; set; }

        public long? WorkedAt { get; set; }

        public AgentOutput Output { get; set; } = AgentOutput.Empty;

        /// <summary>The last run, if the resource has containers or is a unit.</summary>
        public AgentInvocation? Logged { get; set; }

        public int FailuresInRow { get; set; }

        public int Unreported { get; set; }

        public long ReportedAt { get; set; }
    }
}
