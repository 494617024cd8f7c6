using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Service.Evaluation;

namespace Quorate.Scheduler.Service.Status;

/// <summary>The newest report of each quorum replica. Kept in memory, so it is available during a database outage.</summary>
internal sealed class QuorumReports(SchedulerTiming timing, TimeProvider time)
{
    /// <summary>How long a replica is listed after its last report.</summary>
    public static readonly TimeSpan Retention = TimeSpan.FromHours(1);

    private const int ReplicasMax = 32;

    /// <summary>How long the response to a request is valid. It has no <see cref="ReplicaStatus"/> that names the ttl.</summary>
    private const double ResponseValidSweeps = 2.5;

    private static readonly TimeSpan ValidMin = TimeSpan.FromSeconds(5);

    private readonly long _startedAt = time.GetTimestamp();
    private readonly Lock _lock = new();
    private volatile ImmutableDictionary<string, Report> _reports = ImmutableDictionary<string, Report>.Empty;
    private readonly Dictionary<NodeName, TimeSpan> _extendedAt = [];
    private TimeSpan _confirmingSince;

    /// <summary>Monotonic time since this scheduler started.</summary>
    public TimeSpan Now => time.GetElapsedTime(_startedAt);

    /// <summary>False until every running replica has had time to report.</summary>
    public bool IsComplete => Now > timing.Sweep + (ValidMin / 5);

    /// <summary>The newest confirmation that has not expired; null if there is none.</summary>
    public Confirmation? Newest => _reports.Values.Select(report => report.Confirmation).OfType<Confirmation>()
        .Where(confirmation => confirmation.ExpiresAt > Now).MaxBy(confirmation => confirmation.At);

    /// <summary>The confirmation of the first replica by name that has a valid one. All schedulers receive it at the same time.</summary>
    public Confirmation? Leading => _reports.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => pair.Value.Confirmation)
        .FirstOrDefault(confirmation => confirmation?.ExpiresAt > Now);

    public Wakeup Arrived { get; } = new(time, Wakeup.OnThreadPool);

    /// <summary>True when replicas report, and none of them can use the database.</summary>
    public bool AllLackDatabase => _reports.Values.Where(report => Now - report.At <= report.ValidFor).ToList() is [_, ..] current
        && current.TrueForAll(report => report.LacksDatabase);

    public void Add(ArbiterSeen message)
    {
        lock (_lock)
        {
            Report? previous = _reports.GetValueOrDefault(message.Replica);
            if (message.Status is null && (message.Look is not { Length: > 0 } || previous?.Message.Status is not null))
            {
                // Without a status, only the response to a request counts, and only until the replica's first periodic report.
                return;
            }
            _confirmingSince = Newest is null ? Now : _confirmingSince;
            _reports = _reports.SetItem(message.Replica, Read(message, previous));
            foreach (NodeName node in message.Status is { Extensions.Count: > 0 } ? ExtendedNodes() : [])
            {
                _extendedAt[node] = Now;
            }

            if (_reports.Count > ReplicasMax)
            {
                _reports = _reports.Remove(_reports.MinBy(pair => pair.Value.At).Key);
            }
        }

        Arrived.Raise();
    }

    /// <summary>How long confirmations have been arriving without a gap; zero if none is valid.</summary>
    public TimeSpan ConfirmingFor()
    {
        lock (_lock)
        {
            return Newest is null ? TimeSpan.Zero : Now - _confirmingSince;
        }
    }

    /// <summary>The time since the replicas confirmed the stored leases, or extended that of the node (null for any).</summary>
    public TimeSpan SinceLeaseOf(NodeName? node)
    {
        lock (_lock)
        {
            return Now - _extendedAt.Where(pair => node is null || pair.Key == node).Select(pair => pair.Value)
                .Concat(_reports.Values.Select(report => report.Confirmation?.At ?? TimeSpan.Zero)).DefaultIfEmpty().Max();
        }
    }

    public IReadOnlyList<ComponentView> Replicas() => ReplicasAt(Now);

    /// <summary>The states when the last report arrived. A bus that hangs therefore makes no replica look silent.</summary>
    public IReadOnlyList<ComponentView> ReplicasAtLastReport() =>
        ReplicasAt(_reports.Values.Select(report => report.At).DefaultIfEmpty().Max());

    /// <summary>The nodes for which enough replicas report an extension that has not expired.</summary>
    public IReadOnlyList<NodeName> ExtendedNodes() =>
    [
        .. from report in _reports.Values
           from vote in report.Message.Status?.Extensions ?? []
           where (Now - report.At).TotalMilliseconds < vote.RemainingMilliseconds
           group vote by vote.Node into votes
           where votes.DistinctBy(vote => vote.Voter).Count() >= votes.Max(vote => vote.VotesNeeded)
           orderby votes.Key
           select votes.Key,
    ];

    private Report Read(ArbiterSeen message, Report? previous)
    {
        TimeSpan now = Now;
        TimeSpan period =
            message.Status is null ? timing.Sweep * ResponseValidSweeps : TimeSpan.FromMilliseconds(message.Status.TtlMilliseconds);
        TimeSpan validFor = period > ValidMin ? period : ValidMin;
        long? age = message.Status is { } status ? status.DatabaseAgeMilliseconds : 0;
        Confirmation? confirmation = message is { IsTrusted: true, Stored.Generation: > 0 } && age is { } milliseconds
            ? new Confirmation(message.Stored.Generation, now - TimeSpan.FromMilliseconds(milliseconds), validFor)
            : null;
        return new Report(message, now, validFor, LacksDatabase: age is null, confirmation ?? previous?.Confirmation);
    }

    private ComponentView[] ReplicasAt(TimeSpan at) =>
    [
        .. _reports.Values.Where(report => at - report.At < Retention).Select(report => View(report, at - report.At))
            .OrderBy(view => view.Name, StringComparer.Ordinal),
    ];

    private static ComponentView View(Report report, TimeSpan age)
    {
        (string state, string? detail) = report switch
        {
            _ when age > report.ValidFor => (ComponentState.Unknown, $"no report for {(long)age.TotalSeconds} s"),
            { LacksDatabase: true } => (ComponentState.Degraded, "has not read the database in time"),
            { Message.IsTrusted: false } => (ComponentState.Degraded, "the database lost committed data; run `quorate arbiter status`"),
            _ => (ComponentState.Up, null),
        };
        return new ComponentView { Name = report.Message.Replica, State = state, Detail = detail };
    }

    private sealed record Report(ArbiterSeen Message, TimeSpan At, TimeSpan ValidFor, bool LacksDatabase, Confirmation? Confirmation);
}
