using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.History;

/// <summary>Derives periods and failovers from stored memberships and service transitions.</summary>
public static class Timeline
{
    /// <summary>Builds the timeline. Both lists are oldest first, and begin with the state at <paramref name="from"/>.</summary>
    public static TimelineView Build(
        DateTimeOffset from, DateTimeOffset to,
        IReadOnlyList<(DateTimeOffset At, MembershipChanged Membership)> memberships, IReadOnlyList<ServiceStep> steps)
    {
        ServiceStep[][] services = [.. steps.GroupBy(step => step.Service).OrderBy(service => service.Key)
            .Select(service => Changes(service, step => (step.State, step.Owner)))];
        // Since is taken from the scheduler's clock, like the service transitions that it is compared with.
        MemberNode[][] nodes = [.. memberships.SelectMany(entry => entry.Membership.Nodes.Select(node => node with { Since = entry.At }))
            .GroupBy(node => node.Name).OrderBy(node => node.Key)
            .Select(states => Changes(states, node => (StateOf(node), node.Incarnation)))];
        return new TimelineView
        {
            From = from,
            To = to,
            Periods = [.. nodes.SelectMany(NodePeriods).Concat(services.SelectMany(ServicePeriods)).Where(period => !(period.To < from))],
            Failovers = [.. nodes.SelectMany(states => Failovers(states, services))
                .Where(failover => !(failover.FencedAt < from)).OrderBy(failover => failover.LostAt)],
        };
    }

    private static T[] Changes<T, TKey>(IEnumerable<T> source, Func<T, TKey> key) where TKey : IEquatable<TKey>
    {
        T[] all = [.. source];
        return [.. all.Where((item, index) => index == 0 || !key(item).Equals(key(all[index - 1])))];
    }

    private static string StateOf(MemberNode node) =>
        node is { State: NodeState.Online, IsDrained: true } ? "drained" : node.State.ToString().ToLowerInvariant();

    private static IEnumerable<PeriodView> NodePeriods(MemberNode[] states) => states.Select((node, index) =>
        new PeriodView { Node = node.Name, State = StateOf(node), From = node.Since, To = states.ElementAtOrDefault(index + 1)?.Since });

    private static IEnumerable<PeriodView> ServicePeriods(ServiceStep[] steps) => steps.Select((step, index) => step.Owner is { } owner
        ? new PeriodView
        {
            Node = owner,
            Service = step.Service,
            State = step.State.ToString().ToLowerInvariant(),
            From = step.At,
            To = steps.ElementAtOrDefault(index + 1)?.At,
        }
        : null).OfType<PeriodView>();

    private static IEnumerable<FailoverView> Failovers(MemberNode[] states, ServiceStep[][] services)
    {
        for (int index = 0; index < states.Length; index++)
        {
            MemberNode node = states[index];
            bool isFencedWhileOnline = node.State == NodeState.Fenced && index > 0 && states[index - 1].State == NodeState.Online;
            if (node.State != NodeState.Lost && !isFencedWhileOnline)
            {
                continue;
            }

            MemberNode? end = isFencedWhileOnline ? node : states.ElementAtOrDefault(index + 1);
            yield return new FailoverView
            {
                Node = node.Name,
                SilentSince = node.Since - SilenceIn(node.Reason),
                LostAt = node.Since,
                FencedAt = end?.Since,
                Reason = (end ?? node).Reason,
                Services = [.. services.Select(steps => TakeoverFrom(node, steps)).OfType<TakeoverView>()],
            };
        }
    }

    private static TakeoverView? TakeoverFrom(MemberNode lost, ServiceStep[] steps)
    {
        int last = Array.FindLastIndex(steps, step => step.At < lost.Since);

        // An instance of a clone belongs to its node.
        if (last < 0 || steps[last].Owner != lost.Name || steps[last].Service.Type == Model.Clones.CloneMember.CloneType)
        {
            return null;
        }

        ServiceStep? start = steps.Skip(last + 1).TakeWhile(step => step.State != ServiceState.Disabled)
            .FirstOrDefault(step => step.State == ServiceState.Started);
        return new TakeoverView { Service = steps[last].Service, Node = start?.Owner, StartedAt = start?.At };
    }

    /// <summary>The timeout belongs to the lost node's lease, and stored memberships have it only in the reason.</summary>
    private static TimeSpan? SilenceIn(string reason) =>
        reason.Split(' ') is ["no", "heartbeat", "for", var number, "ms"]
        && int.TryParse(number, CultureInfo.InvariantCulture, out int milliseconds) ? TimeSpan.FromMilliseconds(milliseconds) : null;
}
