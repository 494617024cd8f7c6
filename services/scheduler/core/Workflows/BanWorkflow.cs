using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Scheduler.Core.Placement.Forecasts;

namespace Quorate.Scheduler.Core.Workflows;

/// <summary>The commands <c>ban</c> and <c>unban</c>. A ban from the owner is refused unless the service can move.</summary>
internal static class BanWorkflow
{
    public static Decision OnBan(Draft draft, ServiceEvent.CommandReceived command)
    {
        ServiceRecord service = draft.Next;
        _ = int.TryParse(command.Argument, CultureInfo.InvariantCulture, out int seconds);
        if (command.Node is not { } node || (command.Argument is not null && seconds < 1))
        {
            return CommandRules.Refuse(draft, command, ResultCode.Invalid, "a ban needs a node, and lasts at least a second");
        }

        if (RefusalOf(draft, node) is var (code, reason))
        {
            return CommandRules.Refuse(draft, command, code, reason);
        }

        NodeBan ban = new(node, seconds > 0 ? draft.Situation.Now.AddSeconds(seconds) : null);
        ImmutableList<NodeBan> bans = (service.Bans ?? []).RemoveAll(old => old.Node == node).Add(ban);
        if (service.Owner != node)
        {
            draft.Answer(command.RequestId, ResultCode.Success, [$"{ban}"]);
        }
        else if (Leave(draft, command) is { Next.Journey: null } refused)
        {
            return refused;
        }

        draft.Next = draft.Next with { Bans = bans };
        return draft.Done($"{ban}");
    }

    public static Decision OnUnban(Draft draft, ServiceEvent.CommandReceived command)
    {
        if (command.Node is not { } node)
        {
            return CommandRules.Refuse(draft, command, ResultCode.Invalid, "unban needs a node");
        }

        string reason = NodeBans.Lift(draft, ban => ban.Node == node) ? $"it may run on {node} again" : $"it was not banned from {node}";
        draft.Answer(command.RequestId, ResultCode.Success, [reason]);
        return draft.Done(reason);
    }

    private static (ResultCode Code, string Reason)? RefusalOf(Draft draft, NodeName node) =>
        draft.Situation.Configuration.FindNode(node) is null ? (ResultCode.NoNode, $"there is no node {node}")
        : draft.Situation.Definition?.InClone is { IsRole: false }
            ? (ResultCode.Invalid, "an instance of a clone cannot move; disable it instead")
        : draft.Next.Journey is { } journey && (draft.Next.Owner == node || journey.Target == node)
            ? (ResultCode.Again, $"an operation is in progress on {node}; try again later")
        : null;

    private static Decision Leave(Draft draft, ServiceEvent.CommandReceived command) => CommandRules.OnCommand(
        draft,
        draft.Situation.Definition is { } definition && Lifecycle.IsMigratory(definition)
            && RelocationPreview.Plan(draft.Situation, target: null)?.Node is { } target && target != draft.Next.Owner
            ? new(CommandKind.Migrate, command.RequestId, target) : new(CommandKind.Relocate, command.RequestId, null));
}
