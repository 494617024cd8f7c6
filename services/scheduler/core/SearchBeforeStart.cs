using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Scheduler.Core;

/// <summary>Withholds a start until the online nodes have reported whether the service already runs (rule S9).</summary>
/// <remarks>
/// The service is placed as usual and is <c>starting</c> on the chosen node, so that it keeps its place in the plan. Only the operation
/// is not sent yet. That node therefore runs nothing for the cluster, and the start can be withdrawn without a verified stop.
/// </remarks>
internal static class SearchBeforeStart
{
    /// <summary>Requests are repeated at the pause of this attempt at most, so that the loss of a silent node is noticed soon.</summary>
    private const int AttemptMax = 2;

    /// <summary>How long a node may take beyond the timeouts of the monitors. Its probes queue behind those of other services.</summary>
    private static readonly TimeSpan QueueTimeMax = TimeSpan.FromMinutes(1);

    /// <summary>How long a precaution waits for a node that has reported no copy.</summary>
    private static readonly TimeSpan PrecautionMax = TimeSpan.FromSeconds(15);

    /// <summary>The search that must precede the next start; null if it needs none. Call it just before the start begins.</summary>
    /// <param name="draft">The decision.</param>
    /// <param name="isChanged">True if the service has gained or changed a resource since it last ran.</param>
    public static CopySearch? Prepare(Draft draft, bool isChanged)
    {
        ServiceRecord service = draft.Next;
        bool isRequired = isChanged || service.OwedSearch is { IsPrecaution: false } || service.IsRemoved || HasNeverRun(service)
            || draft.Situation.Membership.Nodes.Any(node => node.IsAdopting)
            || (draft.Situation.Definition is { } definition && (HasGuest(definition) || IsDueInClone(draft, definition)));
        bool isDue = isRequired || service.OwedSearch is not null || MayHaveBeenStartedByHand(draft);
        CopySearch search = new() { Hold = service.Hold, RanBy = service.RunsBy, RanByVersion = service.RunsByVersion };
        if (!isDue || !Silent(draft, search).Any())
        {
            return null;
        }

        OwedSearch owed = service.OwedSearch ?? new();
        bool isRequested = service.Journey is { RequestIds.IsEmpty: false };
        draft.Next = service with
        {
            OwedSearch = owed with
            {
                AdoptsOnly = owed.AdoptsOnly && !isRequested, IsFirst = owed.IsFirst || HasNeverRun(service), IsPrecaution = !isRequired,
                RanBesideCopies = !isRequired && (service.OwedSearch?.RanBesideCopies ?? !WasSwitchedOff(service))
                    && service.Strays?.All(stray => stray.IsSecond) == true,
            },
        };
        return search;
    }

    /// <summary>False once a node has owned the service. Rows of older releases may lack the configuration.</summary>
    public static bool HasNeverRun(ServiceRecord service) => service is { RunsBy: null, LastOwner: null };

    /// <summary>A copy is known, or an operator had taken the service out of the cluster's hands.</summary>
    /// <remarks>After a confirmed stop, the search would only find the monitor that the operator has overruled.</remarks>
    private static bool MayHaveBeenStartedByHand(Draft draft) => draft is { Situation.Definition.InClone: null, Next: var service }
        && (service.Strays is not null || (WasSwitchedOff(service) && !service.ConfirmedStops.Any(stop => stop.Node == service.LastOwner)));

    private static bool WasSwitchedOff(ServiceRecord service) =>
        service is { State: ServiceState.Disabled } or { AwaitsOperator: true } or { AwaitsTransition: true };

    /// <summary>Makes the next start search, because an operator has had the occasion to move the service by hand.</summary>
    public static void TakePrecaution(Draft draft)
    {
        if (draft.Situation.Definition is { InClone: null })
        {
            draft.Next = draft.Next with { OwedSearch = draft.Next.OwedSearch ?? new() { IsPrecaution = true } };
        }
    }

    /// <summary>A request to each node that has not responded.</summary>
    public static IEnumerable<Effect> Requests(Draft draft, PendingOperation start, CopySearch search) =>
        Silent(draft, search).Select(node => new Effect.Search(
            node.Name, node.Incarnation, start.ConfigurationDigest ?? draft.Situation.Configuration.Digest,
            new SearchedService
            {
                Service = draft.Next.Name, Epoch = draft.Next.PendingEpoch, StopsUnits = search.Stopping?.Contains(node.Name) == true,
            }));

    public static Decision OnFinding(Draft draft, ServiceEvent.CopySearched report)
    {
        if (draft.Next.Pending is not { Search: { } search } start || report.Finding.Epoch != draft.Next.PendingEpoch
            || !Silent(draft, search).Contains((report.Node, report.Incarnation)))
        {
            return draft.Done($"no search is waiting for {report.Node} (epoch {report.Finding.Epoch}); ignored");
        }

        CopyFinding? finding = report.Finding is { Running.Count: 0, Problem: null } ? null : report.Finding;
        search = search with
        {
            Responses = search.Responses.RemoveAll(known => known.Node == report.Node).Add(new(report.Node, report.Incarnation, finding)),
        };
        draft.Next = draft.Next with { Pending = start with { Search = search } };
        return draft.Done(TryConclude(draft, start, search) ? draft.Next.Reason : $"{report.Node} has responded to the search");
    }

    public static Decision OnDeadline(Draft draft, PendingOperation start, CopySearch search)
    {
        if (TryConclude(draft, start, search))
        {
            return draft.Done(draft.Next.Reason);
        }

        string silent = string.Join(", ", Silent(draft, search).Select(node => node.Name));
        if (draft.Situation.Now - draft.Next.Since > draft.Situation.Timeouts.Probe + QueueTimeMax)
        {
            Withdraw(draft, search);
            Block(draft, $"{silent} did not report whether the service runs there; check the executor's log there");
            return draft.Done(draft.Next.Reason);
        }

        string reason = $"{silent} did not respond to the search in time; asking again";
        Send(draft, start, Math.Min(start.Attempt + 1, AttemptMax), reason);
        return draft.Done(reason);
    }

    /// <summary>Accepts an operator's confirmation that an offline node does not run the service.</summary>
    public static bool TryConfirm(Draft draft, ServiceEvent.CommandReceived command)
    {
        if (draft.Next is not { OwedSearch: { } owed, Owner: null, Hold: null } || command.Node is not { } node
            || !Unreachable(draft).Contains(node))
        {
            return false;
        }

        draft.Next = draft.Next with { OwedSearch = owed with { Confirmed = owed.Confirmed.Add(node), Obstacle = null }, RetryAt = null };
        ServiceState state = draft.Next is { State: ServiceState.Stopped, Journey: null } ? ServiceState.Disabled : draft.Next.State;
        draft.Become(state, $"an operator confirmed that the service is not running on {node}");
        draft.Answer(command.RequestId, ResultCode.Success, [draft.Next.Reason]);
        return true;
    }

    /// <summary>Withdraws a start that was not sent. A stop in its place could fail, and so fence a node that has run nothing.</summary>
    /// <remarks>The stop is still needed after an unverified one, and for a service that may have migrated to that node.</remarks>
    public static void Cancel(Draft draft)
    {
        if (draft.Next.Pending is { Search: { Hold: null } search }
            && (draft.Situation.Definition?.InClone is not null || draft.Next.OwedSearch is { IsPrecaution: true }
                || (search.RanBy is null && draft.Next.LastOwner is null)))
        {
            Withdraw(draft, search);
            draft.Become(ServiceState.Stopped, "the start was withdrawn");
        }
    }

    /// <summary>Ends the attempt of a service without an owner. The sweep repeats it, later each time (rule S13).</summary>
    public static void Block(Draft draft, string obstacle)
    {
        OwedSearch owed = draft.Next.OwedSearch ?? new();
        string reason = $"not started: {obstacle}";
        draft.Next = draft.Next with { OwedSearch = owed with { Obstacle = reason, AdoptsOnly = false } };
        draft.Become(ServiceState.Stopped, reason);
        if (owed.AdoptsOnly)
        {
            draft.Become(ServiceState.Disabled, $"autostart is off, and it was not adopted: {obstacle}");
        }
        else
        {
            draft.BackOff();
        }

        draft.EndJourney(ResultCode.Fail, draft.Next.Reason);
    }

    /// <summary>True for a service with a virtual machine, which can be moved by hand while it runs.</summary>
    public static bool HasGuest(ServiceDefinition definition) => definition.Name.Type == "vm"
        || ResourceOrder.Start(definition.Tree).Any(node => AgentCall.For(node) is { Type: "VirtualDomain" });

    /// <summary>An executor of an older release cannot search. A hold's node is not asked: its guard demands a verified stop.</summary>
    private static IEnumerable<(NodeName Name, Incarnation Incarnation)> Silent(Draft draft, CopySearch search)
    {
        foreach (MemberNode node in draft.Situation.Membership.Nodes)
        {
            if (node is { State: NodeState.Online, CanSearch: true, Incarnation: { } incarnation } && node.Name != search.Hold?.Node
                && (MayHaveCopy(draft, node.Name) || HasInstance(draft, node.Name))
                && !search.Responses.Any(response => response.Node == node.Name && response.Incarnation == incarnation))
            {
                yield return (node.Name, incarnation);
            }
        }
    }

    /// <summary>No instance is promoted while another may be, and none is started that its agent could not stop again.</summary>
    private static bool IsDueInClone(Draft draft, ServiceDefinition definition) => definition.InClone is { IsRole: true }
        ? draft.Plan is not { AreInstancesChecked: true }
        : definition.CloneAgents.Any() && !CloneTransitions.IsRestart(draft.Next.Journey);

    /// <summary>The copy of a role is a promoted instance.</summary>
    private static bool HasInstance(Draft draft, NodeName node) => draft.Situation.Definition?.InClone is { IsRole: true } role
        && draft.Situation.Configuration.InstancesOf(role.Name).Any(instance => instance.InClone?.Node == node);

    /// <summary>An instance can be only on its own node.</summary>
    private static bool MayHaveCopy(Draft draft, NodeName node) => draft.Situation.Definition?.IsOwnCopyOn(node) != false;

    /// <summary>The configured nodes that are offline and may run a copy: one was seen there, or the node is still to be adopted.</summary>
    private static ImmutableArray<NodeName> Unreachable(Draft draft)
    {
        OwedSearch owed = draft.Next.OwedSearch ?? new();
        ImmutableArray<MemberNode> nodes = draft.Situation.Membership.Nodes;
        bool awaitsJoins = owed.IsFirst && nodes.Any(node => node.IsAdopting);
        return
        [
            .. from node in nodes
               where node.State != NodeState.Online && !owed.Confirmed.Contains(node.Name)
                   && draft.Situation.Configuration.FindNode(node.Name) is not null
                   && MayHaveCopy(draft, node.Name)
                   && (owed.SeenOn.Contains(node.Name) || (node.State == NodeState.Lost && HasReportedCopy(draft, node.Name))
                       || (awaitsJoins && node is { State: NodeState.Absent } or { IsAdopting: true }))
               select node.Name,
        ];
    }

    private static bool TryConclude(Draft draft, PendingOperation start, CopySearch search)
    {
        MembershipView membership = draft.Situation.Membership;
        bool isOverdue = draft.Situation.Now - draft.Next.Since >= PrecautionMax;
        if (!membership.IsQuorate || Silent(draft, search).Any(node => !isOverdue || MustDecide(draft, node.Name)))
        {
            return false;
        }

        FoundCopies found = new(search.Responses.RemoveAll(response =>
            response.Finding is { Problem: not null, Running.Count: 0 } && !MustDecide(draft, response.Node)));
        if (search.Stopping is null && draft.Situation.Definition is { } definition
            && new ExtraCopies(draft.Situation.Configuration, definition).Among(found.Copies, start.Node) is [_, ..] extra)
        {
            search = search with { Stopping = [.. extra], Responses = search.Responses.RemoveAll(known => extra.Contains(known.Node)) };
            draft.Become(ServiceState.Starting, $"stopping the extra copies on {string.Join(", ", extra)}");
            Send(draft, start with { Search = search }, attempt: 1, draft.Next.Reason);
            return true;
        }

        OwedSearch owed = draft.Next.OwedSearch ?? new();
        found = owed.RanBesideCopies && found is not { Obstacle: null, Copies: [{ IsComplete: true }] } ? new([]) : found;
        ImmutableArray<NodeName> seen = [.. found.Copies.Select(copy => copy.Node)];
        ImmutableArray<NodeName> seenOn = [.. owed.SeenOn.Where(node => !membership.IsOnline(node)).Union(seen).Order()];
        ServiceRecord starting = draft.Next;
        draft.Next = starting with { OwedSearch = owed with { SeenOn = seenOn, Confirmed = owed.Confirmed.RemoveRange(seen) } };
        Withdraw(draft, search);
        FoundCopies.Copy? copy = found.Copies.FirstOrDefault();
        if ((BrokenInstance(draft, search) ?? found.Obstacle ?? ObstacleTo(draft, copy)) is { } obstacle)
        {
            Block(draft, obstacle);
        }
        else if (copy is { IsComplete: true })
        {
            Adoption.Begin(draft, copy.Node, copy.Incarnation);
        }
        else if (copy is not null && copy.Node != start.Node)
        {
            CompleteElsewhere(draft, copy);
        }
        else if (!owed.IsSized && draft.Situation.Definition is { Uses.AsksLibvirt: true })
        {
            draft.Next = draft.Next with { OwedSearch = (draft.Next.OwedSearch ?? owed) with { IsSized = true } };
            draft.Become(ServiceState.Stopped, "the nodes have reported its size; choosing a node with room");
            draft.SeekPlacement();
        }
        else
        {
            string reason = search.Stopping is null ? starting.Reason : $"starting on {start.Node}, after the extra copies have stopped";
            draft.Next = starting with { OwedSearch = null, Reason = reason };
            Send(draft, start with { Search = null }, attempt: 1, reason);
        }

        return true;
    }

    /// <summary>In a precaution, a node that cannot tell delays the start only if it is known to have had a copy.</summary>
    private static bool MustDecide(Draft draft, NodeName node) =>
        draft.Next.OwedSearch is not { IsPrecaution: true } owed || owed.SeenOn.Contains(node) || HasReportedCopy(draft, node);

    private static bool HasReportedCopy(Draft draft, NodeName node) =>
        draft.Next.OwedSearch is not { RanBesideCopies: true } && draft.Next.Strays?.Any(stray => stray.Node == node) == true;

    private static string? BrokenInstance(Draft draft, CopySearch search) =>
        draft.Situation.Definition?.CloneAgents.FirstOrDefault()?.InClone is { IsPromotable: true, IsRole: false }
        && search.Responses is [{ Finding.Problem: { } problem } response]
            ? $"{problem}. If another instance is the primary, copy its data to {response.Node}; otherwise recover this one by hand and "
                + $"stop it. It then starts by itself, or at once with: quorate enable {ShellWord.Of(draft.Next.Name)}"
            : null;

    /// <summary>What forbids going on with no copy, or with the only one.</summary>
    private static string? ObstacleTo(Draft draft, FoundCopies.Copy? copy)
    {
        string name = ShellWord.Of(draft.Next.Name);
        return copy switch
        {
            not null when draft.Next.Hold is { } hold =>
                $"it runs on {copy}, and its stop on {hold.Node} is not verified; disable it to retry the stop, then enable it",
            not null when draft.Situation.Membership.OnlineIncarnation(copy.Node) != copy.Incarnation =>
                $"it ran on {copy}, which has gone offline",
            not null when draft.Situation.Definition is null => "it is no longer configured",
            { IsComplete: true } => null,
            _ when draft.Next.OwedSearch is { AdoptsOnly: true } => "no node runs a complete copy",
            _ when Unreachable(draft) is [var node, ..] =>
                $"it may run outside cluster control on {node}, which is not online. Let {node} join, or check it and run: "
                + $"quorate disable {name} --confirm-stopped {ShellWord.Of(node)}; quorate enable {name}",
            _ => null,
        };
    }

    /// <summary>An ordinary start completes a partial copy. The planner decides whether the copy's node may have the service.</summary>
    private static void CompleteElsewhere(Draft draft, FoundCopies.Copy copy)
    {
        if (draft.Next.Journey is not { Target: null } journey)
        {
            Block(draft, $"part of it runs outside cluster control on {copy}, where it is not to start; stop that part");
            return;
        }

        draft.Next = draft.Next with { Journey = journey with { Target = copy.Node } };
        draft.Become(ServiceState.Stopped, $"part of it already runs on {copy}; trying to start the rest there");
        draft.SeekPlacement();
    }

    private static void Withdraw(Draft draft, CopySearch search) => draft.Next = draft.Next with
    {
        Owner = null,
        OwnerIncarnation = null,
        Pending = null,
        Newcomers = [],
        Hold = search.Hold,
        RunsBy = search.RanBy,
        RunsByVersion = search.RanByVersion,
    };

    private static void Send(Draft draft, PendingOperation start, int attempt, string reason)
    {
        draft.SetAttempt(start, attempt);
        draft.Send(reason);
    }
}
