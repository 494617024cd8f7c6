using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Scheduler.Core;

/// <summary>An operator keeps a service off a node, until a time or without one.</summary>
internal sealed record NodeBan(NodeName Node, DateTimeOffset? Until)
{
    public override string ToString() => Until is { } until ? $"banned from {Node} until {until:u}" : $"banned from {Node}";
}

/// <summary>The bans of a service. They decide where it starts, and never stop it.</summary>
internal static class NodeBans
{
    public static NodeBan? Find(ServiceRecord record, NodeName node, DateTimeOffset now) =>
        record.Bans is null ? null : Find(record.Bans, node, now);

    public static string? Objection(ServiceRecord record, NodeName node, DateTimeOffset now) => Find(record, node, now) is { } ban
        ? $"it is {ban} (quorate unban {ShellWord.Of(record.Name)} --node {ShellWord.Of(node)})" : null;

    /// <summary>The text that status appends to the reason.</summary>
    public static string Suffix(ServiceRecord record) => record.Bans is null ? "" : $"; {string.Join("; ", record.Bans)}";

    /// <summary>Removes bans. Their nodes count as newly available, so that the service fails back if its domain says so.</summary>
    public static bool Lift(Draft draft, Predicate<NodeBan> isLifted)
    {
        if (draft.Next is not { Bans: { } bans } service || bans.FindAll(isLifted) is not { IsEmpty: false } lifted)
        {
            return false;
        }

        draft.Next = service with
        {
            Bans = lifted.Count == bans.Count ? null : bans.RemoveRange(lifted),
            Newcomers = service.Owner is null ? service.Newcomers : [.. service.Newcomers.Union(lifted.Select(ban => ban.Node)).Order()],
            RetryAt = service.State == ServiceState.Stopped ? null : service.RetryAt,
        };
        draft.SeekSweep();
        return true;
    }

    private static NodeBan? Find(ImmutableList<NodeBan> bans, NodeName node, DateTimeOffset now) =>
        bans.Find(ban => ban.Node == node && !(ban.Until <= now));
}
