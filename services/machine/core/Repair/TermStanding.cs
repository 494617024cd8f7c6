using Quorate.Machine.Core.Layout;

namespace Quorate.Machine.Core.Repair;

/// <summary>How this machine's data relates to the latest <see cref="ForcedStart"/> that it knows.</summary>
/// <param name="Cluster">Its record.</param>
/// <param name="Machine">Its state.</param>
/// <param name="IsConfirmed">Since it booted, an operator or another machine has agreed to its term.</param>
internal sealed record TermStanding(ClusterRecord Cluster, MachineState Machine, bool IsConfirmed)
{
    public const string ConfirmedFile = "/run/quorate-term.confirmed";

    /// <summary>The term to which its etcd member and its database belong.</summary>
    public int Term => Math.Max(Machine.Term, Cluster.Find(Machine.Node)?.Term ?? 0);

    public bool IsOutdated => Cluster.Term > Term;

    /// <summary>The other servers, and the witness.</summary>
    public string[] Others => new MachineLayout(Cluster, Machine.Node).PeersOf(EngineUnit.Etcd);

    /// <summary>True for a founder that has rebooted: the others may have continued while it was off.</summary>
    public bool AwaitsOthers => Machine.Phase != FounderPhase.None && !IsConfirmed && AbsentServers.Length > 0;

    /// <summary>Why its etcd member must be neither started nor repaired; null if it may be.</summary>
    public Diagnosis? Obstacle => this switch
    {
        _ when !ForcedStart.IsPossibleIn(Cluster) => null,
        { IsOutdated: true, Cluster.ForcedStart.Founder: var founder } => new($"is outdated, because {founder} has continued without it")
        {
            Advice = $"This machine rejoins by itself when {founder} runs and can reach it",
        },
        { AwaitsOthers: true } => new("stays stopped, because the other machines do not respond and may have newer data")
        {
            Advice = $"Start them. If they are powered off, run on {Machine.Node}: "
                + $"quorate fence ack {string.Join(' ', AbsentServers)} --start-alone",
        },
        { Machine.Phase: FounderPhase.Founding } => new("is being replaced, so that this server can continue alone")
        {
            Advice = $"If this lasts, run on {Machine.Node}: journalctl -u quorate-repair -u quorate-postgresql",
        },
        _ => null,
    };

    private string[] AbsentServers => [.. Others.Where(Cluster.IsServer)];
}
