using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>One round of <see cref="IncidentChanges"/>.</summary>
internal sealed class IncidentRound(ImmutableDictionary<string, int> before, ClusterView cluster, DateTimeOffset now, bool isExamined)
{
    private const int DelayRounds = 3;
    private const int EffectsNamedMax = 5;

    private readonly IncidentCauses _causes = new(cluster, now);
    private readonly Dictionary<string, int> _rounds = [];
    private readonly List<(FindingEvent, string)> _events = [];

    /// <summary>A service that is restarted again and again has one problem, although it is only busy in between.</summary>
    private readonly List<FindingView> _unassigned =
        [.. (cluster.Findings ?? []).Where(finding => Severity.IsProblem(finding) || finding.Code == "service-busy")];

    public IncidentChanges Decide(IReadOnlyList<Incident> open)
    {
        ILookup<string, FindingView> known = _unassigned.ToLookup(FindingCodes.KeyOf);
        HashSet<string> taken = [.. open.SelectMany(incident => incident.Keys)];
        _unassigned.RemoveAll(finding => taken.Contains(FindingCodes.KeyOf(finding)));
        List<Incident> next = [.. open.Select(incident => Continue(incident, known)).OfType<Incident>()];
        foreach (IGrouping<string, FindingView> group in _unassigned.Where(one => !_causes.MayWait(one)).GroupBy(_causes.GroupOf))
        {
            next.AddRange(Begin([.. group], $"{now.UtcDateTime:yyyyMMdd-HHmmss}-{next.Count + 1}") is { } begun ? [begun] : []);
        }

        // A restart ends a problem only with a check that passes.
        foreach (string key in cluster.Services.Where(service => service.CheckResult == CheckResult.Pending)
            .Select(service => FindingCodes.KeyOf(service.Name)).Where(before.ContainsKey))
        {
            _rounds.TryAdd(key, before[key]);
        }

        return new() { Events = [.. _events], Open = [.. next], Rounds = [.. _rounds] };
    }

    private Incident? Begin(FindingView[] group, string id)
    {
        FindingView[] problems = Array.FindAll(group, Severity.IsProblem);
        int age = group.Max(finding => Count(FindingCodes.KeyOf(finding)));
        bool isCritical = problems.Where(IsCritical).Select(finding => Count($"critical {FindingCodes.KeyOf(finding)}"))
            .DefaultIfEmpty().Max() >= DelayRounds;
        // A problem that has just become critical is given the time to be alerted as that.
        bool isDue = age >= (problems.Any(IsCritical) ? 2 * DelayRounds : DelayRounds) || problems.Any(IsLoss);
        if (problems is [] || !(isCritical || isDue))
        {
            return null;
        }

        FindingView cause = Array.Find(problems, IsLoss) ?? problems[0];
        return Announce(Add(new(id, now, cause), problems), isCritical ? Severity.Critical : Severity.Warning, null, problems);
    }

    private Incident? Continue(Incident incident, ILookup<string, FindingView> known)
    {
        FindingView[] joining = [.. _unassigned.Where(one => Severity.IsProblem(one) && _causes.Explains(incident, one))];
        _unassigned.RemoveAll(joining.ToHashSet().Contains);
        FindingView[] members = [.. incident.Keys.SelectMany(key => known[key]), .. joining];
        incident = Add(incident, joining);
        (string former, string? wanted) =
            (incident.Cause.Severity, members is [] ? null : members.Any(IsCritical) ? Severity.Critical : Severity.Warning);
        bool isHidden = wanted != Severity.Critical && incident.Cause.Check switch
        {
            "cluster" => false,
            Examination.NodeLoss when !isExamined => true,
            _ => cluster is { IsQuorate: false } or { IsMaintenance: true } or { Freshness: not Freshness.Fresh },
        };
        if (isHidden)
        {
            return incident;
        }

        if (wanted == former || Count($"{incident.Id} {wanted}") < DelayRounds)
        {
            // A finding that is over leaves the incident, so that it is alerted if it returns.
            string[] over = [.. incident.Keys.Except(joining.Select(FindingCodes.KeyOf))
                .Where(key => wanted is not null && !known.Contains(key) && Count($"over {key}") >= DelayRounds)];
            return incident with { Keys = incident.Keys.RemoveRange(over) };
        }

        if (wanted is not null)
        {
            return Announce(incident, wanted, former, [.. members.Where(Severity.IsProblem).OrderBy(Severity.RankOf)]);
        }

        _events.Add((FindingEvent.Of(incident, former, hasEnded: true), $"Resolved: {incident.Cause.Text}{Affected(incident)}"));
        return null;
    }

    private Incident Add(Incident incident, FindingView[] findings) => incident with
    {
        Keys = [.. incident.Keys.Union(findings.Select(FindingCodes.KeyOf))],
        Services =
        [
            .. incident.Services.Union(findings.Select(finding => finding.Service).OfType<ServiceName>())
                .Union(_causes.ServicesOf(incident.Cause)),
        ],
    };

    private Incident Announce(Incident incident, string severity, string? former, FindingView[] problems)
    {
        FindingView first = former is null ? incident.Cause : problems.FirstOrDefault(incident.Cause);
        string[] effects = [.. problems.Where(finding => finding != first).Select(finding => finding.Text).Distinct()];
        string text = $"{(former == Severity.Critical ? "No longer critical: " : "")}{first.Text} {first.Remedy}".TrimEnd()
            + Affected(incident) + string.Concat(effects.Take(EffectsNamedMax).Select(effect => $"\n{effect}"))
            + (effects.Length > EffectsNamedMax ? $"\nquorate status shows {effects.Length - EffectsNamedMax} more." : "");
        incident = incident with { Cause = incident.Cause with { Severity = severity }, Text = text };
        _events.Add((FindingEvent.Of(incident, former), text));
        return incident;
    }

    private static string Affected(Incident incident) => incident.Services.All(service => service == incident.Cause.Service)
        ? "" : $"\nAffected: {Doctor.Names([.. incident.Services])}.";

    private static bool IsCritical(FindingView finding) => finding.Severity == Severity.Critical;

    private bool IsLoss(FindingView finding) => IncidentCauses.IsAbsence(finding)
        && cluster.Nodes.Any(node => node.Name == finding.Node && node.State is NodeState.Lost or NodeState.Fenced);

    private int Count(string condition) => _rounds[condition] = Math.Min(before.GetValueOrDefault(condition) + 1, 2 * DelayRounds);
}
