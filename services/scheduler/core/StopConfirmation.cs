using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>Delivers <c>--confirm-stopped</c> to the node, whose guard would otherwise reboot over the unverified stop (rule S7).</summary>
internal static class StopConfirmation
{
    /// <summary>Stores the confirmation and sends it. It stays valid until the service is sent to that node again.</summary>
    public static void Record(Draft draft, Hold hold)
    {
        Revoke(draft, hold.Node);
        draft.Next = draft.Next with { ConfirmedStops = draft.Next.ConfirmedStops.Add(new(hold.Node, hold.Incarnation)) };
        Send(draft, hold.Node, hold.Incarnation, above: 0);
    }

    /// <summary>Sends the confirmation again when an inventory shows that it has not arrived.</summary>
    public static bool TryResend(Draft draft, ServiceEvent.InventoryReported report)
    {
        if (report.Entry is not { IsRunning: true, IsBusy: false } entry
            || !draft.Next.ConfirmedStops.Contains(new(report.Node, report.Incarnation)))
        {
            return false;
        }

        Send(draft, report.Node, report.Incarnation, entry.Epoch);
        return true;
    }

    /// <summary>A confirmation covers one failed stop, never a later run on the same node.</summary>
    public static void Revoke(Draft draft, NodeName node)
    {
        if (draft.Next.ConfirmedStops.Any(confirmed => confirmed.Node == node))
        {
            draft.Next = draft.Next with { ConfirmedStops = draft.Next.ConfirmedStops.RemoveAll(confirmed => confirmed.Node == node) };
        }
    }

    private static void Send(Draft draft, NodeName node, Incarnation incarnation, long above) =>
        draft.StopBeside(node, incarnation, above, "an operator confirmed that the service is stopped", isConfirmed: true);
}
