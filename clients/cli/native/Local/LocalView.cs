using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Local;

/// <summary>The result of connecting to one port of a machine.</summary>
internal enum Reach
{
    Silent,
    Refuses,
    Listens,
}

/// <summary>What an installed machine knows about its cluster without a scheduler or a database.</summary>
/// <param name="Node">This machine.</param>
/// <param name="Servers">Each server, by the port of its scheduler.</param>
internal sealed record LocalView(string Node, IReadOnlyList<(string Name, Reach Reach)> Servers)
{
    public (string Name, Reach Reach)? Witness { get; init; }

    public bool UsesExistingDatabase { get; init; }

    /// <summary>The enabled units, with systemd's state; empty if systemd does not respond.</summary>
    public IReadOnlyList<(string Name, string State)> Units { get; init; } = [];

    /// <summary>From quorate-repair; null if it does not report on this machine.</summary>
    public IReadOnlyList<ProblemView>? Problems { get; init; }

    /// <summary>See <see cref="Fence.PairStatus.Notice"/>.</summary>
    public string? PairNotice { get; init; }

    /// <summary>The new connections from this machine that fail.</summary>
    public IReadOnlyList<BlockedConnection> Blocked { get; init; } = [];

    /// <summary>On a server that is down or starting, closed ports are expected.</summary>
    private IEnumerable<string> ClosedPorts => Blocked.Where(blocked => Servers.Contains((blocked.To, Reach.Listens)))
        .Select(blocked => $"  {Node} cannot open a new connection to port {blocked.Port} of {blocked.To} ({blocked.Reason}).");

    public IEnumerable<string> Lines() =>
    [
        "",
        $"Units on {Node}:{(Units.Count == 0 ? " unknown" : "")}",
        .. Units.GroupBy(unit => unit.State, unit => unit.Name).Select(units => $"  {units.Key}: {string.Join(", ", units)}"),
        "Servers:",
        .. Servers.Select(server => $"  {server.Name} {Describe(server.Reach, "scheduler")}"),
        .. Witness is { } witness ? [$"  {witness.Name} (witness) {Describe(witness.Reach, "quorum replica")}"] : Array.Empty<string>(),
        .. Findings(),
        "",
        .. NextStep(),
    ];

    private static string Describe(Reach reach, string daemon) =>
        reach == Reach.Silent ? "does not respond" : reach == Reach.Refuses ? $"responds, but its {daemon} does not" : "responds";

    private string[] Findings()
    {
        string[] lines = [.. (Problems ?? []).Where(problem => problem.Severity != "note")
            .Where(problem => PairNotice?.Contains(problem.Text, StringComparison.Ordinal) != true)
            .Select(problem => $"  {problem.Text}. {problem.Remedy}"), .. ClosedPorts];
        return lines.Length == 0 ? [] : ["Problems:", .. lines];
    }

    private string[] NextStep()
    {
        string[] absent = [.. Servers.Where(server => server.Reach == Reach.Silent).Select(server => server.Name)];
        string[] present = [.. Servers.Select(server => server.Name).Except(absent)];
        return this switch
        {
            { PairNotice: { } notice } => [notice],
            _ when present.Length == 0 => ["No server responds. Check the network of this machine, or start a server."],
            { UsesExistingDatabase: true } => ["Check the database and the broker, and on a server: journalctl -u quorate-scheduler"],
            _ when absent.Length == 0 || Problems?.Any(problem => problem.Kind is "database" or "etcd" or "takeover") == false =>
                [$"{Awaited(absent)}. If this lasts, run on each server: journalctl -u 'quorate-*'"],
            _ => WayBack(absent, present),
        };
    }

    private string Awaited(string[] absent) => Problems?.Any(problem => problem.Severity == "down") == true
        ? "The cluster waits until the problems above are resolved"
        : absent.Length > 0 && Units.Count > 0 && Units.All(unit => unit.State == "active")
            ? $"The cluster may be working without this machine. Check {string.Join(" and ", absent)}, and the network in between"
        : ClosedPorts.Any() ? "The cluster may be waiting for the ports above. Check the firewalls"
        : "The cluster waits for its units to start";

    private string[] WayBack(string[] absent, string[] present)
    {
        string missing = string.Join(" and ", absent);
        bool hasMajority = present.Length + (Witness is { Reach: not Reach.Silent } ? 1 : 0) > 1;
        return
        [
            hasMajority
                ? $"The cluster starts without {missing} within minutes if the others provably have every commit. Otherwise it waits."
                : $"The cluster waits for {missing}.",
            $"If you cannot bring back {missing}, make sure that the power is off there, "
                + $"and run on {(present.Contains(Node) ? Node : present[0])}:",
            $"  quorate fence ack {string.Join(' ', absent)} --start-alone",
            $"Commands and configuration changes that are stored only on {missing} are then lost.",
        ];
    }
}
