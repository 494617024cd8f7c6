using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Redundancy;

/// <summary>The stored reports as one scheduler has seen them, and the problems that follow from them.</summary>
/// <remarks>
/// A report's age is the number of rounds in which this scheduler read the same renewal counter. No clocks are compared, and a database
/// outage, during which no scheduler can renew its report, adds nothing to the age.
/// </remarks>
public sealed class ReportHistory
{
    /// <summary>A report that is not renewed for this many rounds is silent.</summary>
    public const int SilentRounds = 4;

    private readonly ImmutableArray<Entry> _entries;

    /// <summary>For each listed server without a stored report, the number of rounds for which that was so.</summary>
    private readonly ImmutableDictionary<string, int> _missing;

    private ReportHistory(IEnumerable<Entry> entries, ImmutableDictionary<string, int> missing) => (_entries, _missing) =
        ([.. entries.OrderBy(entry => entry.Rounds).ThenBy(entry => entry.Report.Scheduler, StringComparer.Ordinal)], missing);

    public static ReportHistory Empty { get; } = new([], ImmutableDictionary<string, int>.Empty);

    /// <summary>The history after a round that read these reports.</summary>
    /// <param name="stored">All stored reports, with their renewal counters.</param>
    /// <param name="alerted">The alerted problems. A scheduler that has just started takes the silent servers from them.</param>
    public ReportHistory After(IEnumerable<(SchedulerReport Report, long Renewal)> stored, IReadOnlyList<ProblemView> alerted)
    {
        int FirstAge(string? server) =>
            alerted.Any(problem => problem.Kind == Problems.Silent && problem.Server == server) ? SilentRounds : 1;

        ReportHistory read = new(
            from row in stored
            let known = _entries.FirstOrDefault(entry => entry.Report.Scheduler == row.Report.Scheduler)
            let server = row.Report.Server?.Server
            let rounds = known is null ? (server is not null && _missing.ContainsKey(server) ? 0 : FirstAge(server))
                : known.Renewal == row.Renewal ? Math.Min(known.Rounds + 1, SilentRounds) : 0
            select new Entry(row.Report, row.Renewal, rounds),
            _missing);
        return new(read._entries, read.Listed().Where(server => read.EntryOf(server) is null).ToImmutableDictionary(
            server => server,
            server => _missing.TryGetValue(server, out int rounds) ? Math.Min(rounds + 1, SilentRounds) : FirstAge(server)));
    }

    /// <summary>The history with the current report of this scheduler, which needs no database.</summary>
    public ReportHistory With(SchedulerReport own) =>
        new(_entries.Where(entry => entry.Report.Scheduler != own.Scheduler).Append(new Entry(own, 0, -1)), _missing);

    /// <summary>The history with newer contents of the known reports. Their ages change only in a round.</summary>
    internal ReportHistory Updated(SchedulerReport[] stored) => new(
        _entries.Select(entry =>
            entry with { Report = stored.FirstOrDefault(report => report.Scheduler == entry.Report.Scheduler, entry.Report) }),
        _missing);

    /// <summary>The joined servers, by name; empty in a layout without reports.</summary>
    public IReadOnlyList<ServerView> Servers()
    {
        IReadOnlyList<string> engines = [.. Authorities().SelectMany(report => report.Engines).Distinct()];
        return
        [
            .. from server in Listed()
               let problems = ProblemsOf(server, engines)
               select new ServerView { Name = server, State = Problems.StateOf(problems), Engines = engines, Problems = problems },
        ];
    }

    /// <summary>As <see cref="Servers()"/>, but a server whose node is lost or fenced is up only while it renews its report.</summary>
    /// <remarks>Without the database, only this scheduler's own server is known.</remarks>
    internal IReadOnlyList<ServerView> Servers(IEnumerable<string> lost, bool hasDatabase = true) =>
    [
        .. from server in Servers()
           let rounds = EntryOf(server.Name)?.Rounds
           let isKnown = hasDatabase ? rounds <= 0 || !lost.Contains(server.Name) : rounds < 0
           select isKnown ? server : server with { State = ComponentState.Unknown },
    ];

    /// <summary>For ports that all lead to the active broker: one that responds says nothing about its server's own broker.</summary>
    internal IReadOnlyList<ComponentView> BehindProxies(IEnumerable<ComponentView> ports) =>
    [
        .. ports.Select(port => port.State == ComponentState.Up && EntryOf(port.Name.Split(':')[0]) is { IsSilent: false } entry
            && (entry.Report.Server?.Problems ?? []).Any(problem => Problems.Disables(problem, Problems.Broker))
                ? port with { State = ComponentState.Degraded, Detail = "its own broker is down" } : port),
    ];

    /// <summary>True for a silent replica or scheduler whose name says that it ran on a machine which is no longer a member.</summary>
    internal bool IsOfRemovedMachine(ComponentView replica) => replica.State == ComponentState.Unknown
        && Authorities().Any(report => report.Servers.Count > 0) && replica.Name.Split('-', 2) is ["quorum" or "scheduler", var machine]
        && !Listed().Contains(machine) && Witness()?.Name != machine;

    /// <summary>True for the HOST:PORT of a broker that the processes still know, although its machine is not a server.</summary>
    internal bool IsVacantBroker(string? name) => name is not null
        && Authorities().Any(report => report.Servers.Count > 0 && report.Engines.Contains(Problems.Broker))
        && !Listed().Contains(name.Split(':')[0], StringComparer.OrdinalIgnoreCase);

    /// <summary>True if the servers are a pair.</summary>
    public bool IsPair() => Authorities().Any(report => report.IsPair);

    /// <summary>According to the most recent report that names one.</summary>
    internal string? ActiveBroker() => _entries.Where(entry => !entry.IsSilent).OrderBy(entry => entry.Rounds)
        .Select(entry => entry.Report.Server?.ActiveBroker).OfType<string>().FirstOrDefault();

    /// <summary>The pair's witness as the servers see it; null if there is none.</summary>
    public ComponentView? Witness() => Authorities().Select(report => report.Witness).OfType<string>().FirstOrDefault() is not { } name
        ? null
        : new()
        {
            Name = name,
            State = Authorities().SelectMany(report => report.Problems).Any(problem => problem.Kind == Problems.Witness)
                ? ComponentState.Unreachable : ComponentState.Up,
        };

    /// <summary>The problems of the servers, and those that the schedulers observe and no server's report explains.</summary>
    public IReadOnlyList<ProblemView> All()
    {
        ProblemView[] reported = [.. Servers().SelectMany(server => server.Problems)];
        return
        [
            .. reported,
            .. _entries.Where(entry => !entry.IsSilent).SelectMany(entry => entry.Report.Observed).DistinctBy(Problems.KeyOf)
                .Where(observed => !reported.Any(problem => Explains(problem, observed))).OrderBy(Problems.KeyOf, StringComparer.Ordinal),
        ];
    }

    /// <summary>The silent reports that belong to no listed server, and can be deleted.</summary>
    public IEnumerable<(string Scheduler, long Renewal)> Obsolete() =>
        _entries.Where(entry => entry.IsSilent).Except(Listed().Select(EntryOf).OfType<Entry>())
            .Select(entry => (entry.Report.Scheduler, entry.Renewal));

    private static bool Explains(ProblemView reported, ProblemView observed) =>
        observed.Kind is Problems.Database or Problems.Broker && Problems.Disables(reported, observed.Kind)
        && (observed.Server is null || observed.Server.StartsWith($"{reported.Server}:", StringComparison.OrdinalIgnoreCase));

    private static ProblemView Silence(string server, IReadOnlyList<string> engines, bool hasReported)
    {
        string[] parts = [.. engines.Select(engine =>
            engine switch { Problems.Etcd => "etcd member", Problems.Database => "database server", _ => engine })];
        return new()
        {
            Server = server,
            Kind = Problems.Silent,
            Severity = Problems.Down,
            Text = $"Server {server} does not report, so its {Problems.Enumerate(parts is [] ? ["control plane"] : parts)} may be down",
            Remedy = (hasReported ? "" : "It has never reported. ")
                + "Check the machine, and run there: systemctl status quorate-scheduler",
        };
    }

    private IReadOnlyList<ProblemView> ProblemsOf(string server, IReadOnlyList<string> engines) => EntryOf(server) switch
    {
        { IsSilent: false, Report.Server: { } report } => report.Problems,
        null when _missing.GetValueOrDefault(server) < SilentRounds => [],
        var entry => [Silence(server, engines, hasReported: entry is not null)],
    };

    private Entry? EntryOf(string server) => _entries.FirstOrDefault(entry => entry.Report.Server?.Server == server);

    private IEnumerable<string> Listed() =>
        Authorities().SelectMany(report => report.Servers.DefaultIfEmpty(report.Server)).Distinct().Order(StringComparer.Ordinal);

    /// <summary>The reports whose list of servers counts. An outdated report may still list a server that was removed.</summary>
    private IEnumerable<ServerReport> Authorities() => (
        from entry in _entries
        let report = entry.Report.Server
        where report is not null
        group report by report.Servers.Count == 0 ? 3
            : entry.IsSilent ? 2
            : report.Problems.Any(problem => problem.Kind == Problems.Repair) ? 1 : 0).MinBy(rank => rank.Key)?.AsEnumerable() ?? [];

    private sealed record Entry(SchedulerReport Report, long Renewal, int Rounds)
    {
        public bool IsSilent => Rounds >= SilentRounds;
    }
}
