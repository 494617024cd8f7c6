using Quorate.Contracts;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>The facts that decide whether a node may be fenced now.</summary>
internal sealed record FenceCase(NodeName Target)
{
    /// <summary>A command asked for it.</summary>
    public bool IsOrdered { get; init; }

    /// <summary>An operator accepts the consequences.</summary>
    public bool IsForced { get; init; }

    /// <summary>The machine that would run the agent, if it is being fenced itself. Both could end up off.</summary>
    public NodeName? FencedSender { get; init; }

    public bool IsMaintenance { get; init; }

    /// <summary>If the target is a server, another server that is being fenced.</summary>
    public NodeName? OtherServer { get; init; }

    /// <summary>Why the database would stop without the target; null if it would continue.</summary>
    public string? DatabaseLoss { get; init; }

    public bool CostsQuorum { get; init; }

    /// <summary>Why the fencing server should lose a race against the target.</summary>
    public string? Handicap { get; init; }
}

/// <summary>Keeps a fence from making an incident worse (rule S6). It applies to the quorum replicas and to a pair.</summary>
internal static class FencePolicy
{
    /// <summary>Why the fence has to wait, as a clause that follows "because"; null if it may begin.</summary>
    public static string? FindObstacle(FenceCase fence) => fence switch
    {
        { FencedSender: { } sender } => $"{sender}, which would run the agent, is being fenced itself",
        { IsForced: true } => null,
        { IsMaintenance: true, IsOrdered: false } => "the cluster is in maintenance mode",
        { OtherServer: { } other } => $"{other} is being fenced, and servers are fenced one at a time",
        { DatabaseLoss: { } cause } => $"the database would stop without {fence.Target}: {cause}",
        { CostsQuorum: true } => $"the other nodes would lose quorum without {fence.Target}, and stop their services",
        _ => fence.Handicap,
    };

    public static string Override(NodeName target) => $"quorate fence {target} --force";
}
