using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using static Quorate.Hosting.Access.BusParty;

namespace Quorate.Hosting.Access;

/// <summary>
/// Who says what on the bus, and who hears it: the permissions at the broker follow from this, and nothing else says it. Commands are known by
/// their shape, so that a new one is allowed as the others are; every other message stands in <see cref="RouteOf"/>.
/// </summary>
public static class BusTraffic
{
    private const string Namespace = "Quorate.Contracts.V1";

    /// <summary>The users of people and their programs.</summary>
    internal static readonly ImmutableSortedSet<BusParty> People = [Operator, Observer, Responder];

    /// <summary>Every message of the contracts that has a route, by name.</summary>
    public static IReadOnlyList<BusRoute> Routes { get; } = [.. Messages().Select(RouteOf).OfType<BusRoute>()];

    private static readonly FrozenDictionary<string, BusRoute> ByName = Routes.ToFrozenDictionary(static route => route.Message);

    /// <summary>Every record of the contracts that travels by itself, by name; those that are only parts of others are none.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "quorate-machine keeps the whole assembly.")]
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "quorate-machine keeps the whole assembly.")]
    public static IReadOnlyList<Type> Messages()
    {
        Type[] records = [.. typeof(IServiceCommand).Assembly.GetExportedTypes()
            .Where(static type => type is { Namespace: Namespace, IsClass: true, IsAbstract: false })];
        HashSet<Type> parts = [.. records.SelectMany(static record => record.GetProperties())
            .SelectMany(static property => property.PropertyType.GetGenericArguments().Append(property.PropertyType))];
        return [.. records.Where(record => !parts.Contains(record)).OrderBy(static record => record.Name, StringComparer.Ordinal)];
    }

    /// <summary>The way of one message; null for one that nobody may say yet.</summary>
    public static BusRoute? RouteOf(Type message) => message.Name switch
    {
        // Questions are the only thing that an observer may publish.
        var name when typeof(IQuery).IsAssignableFrom(message) => Published(name, People, [Scheduler]),
        nameof(ApplyConfiguration) or nameof(StartRoll) or nameof(ResumeRoll) or nameof(CancelRoll) =>
            Published(message.Name, [Scheduler, Operator], [Scheduler]),
        nameof(DrainNode) => Published(nameof(DrainNode), [Scheduler, Operator], [Quorum, Scheduler]),
        var name when typeof(IServiceCommand).IsAssignableFrom(message) => Published(name, [Scheduler, Operator], [Scheduler]),
        nameof(CommandAnswered) => Event(nameof(CommandAnswered), [Quorum, Scheduler], [Scheduler]),
        // Every other command is an order about a node or the cluster.
        var name when typeof(ICommand).IsAssignableFrom(message) => Published(name, [Scheduler, Operator], [Quorum]),

        nameof(MembershipChanged) => Event(nameof(MembershipChanged), [Quorum], [Scheduler]),
        nameof(QuorumFormed) => Event(nameof(QuorumFormed), [Quorum], []),
        nameof(QuorumDissolved) => Event(nameof(QuorumDissolved), [Quorum], [Executor]),
        nameof(ArbiterSeen) => Event(nameof(ArbiterSeen), [Quorum], [Quorum, Scheduler]),
        nameof(FenceAttempted) => Event(nameof(FenceAttempted), [Quorum], [Scheduler]),
        nameof(ServiceTransitioned) => Event(nameof(ServiceTransitioned), [Scheduler], []),
        nameof(MessageRaised) => Event(nameof(MessageRaised), [Quorum, Scheduler, Executor, Rmtab], [Scheduler]).By<MessageRaised>(
            raised => IsOnNode(raised.Component) ? Sole(raised.Node, raised.Run is { } run ? [run] : null) : null),
        nameof(ServiceStatusFailed) =>
            Event(nameof(ServiceStatusFailed), [Executor], [Scheduler]).By<ServiceStatusFailed>(report => report.Node),

        // No event for everybody: its facts hold a digest of a check's URL, against which a password could be guessed.
        nameof(OperationEnded) => Published(nameof(OperationEnded), [Executor], [Scheduler]).By<OperationEnded>(report => report.Node),
        nameof(NodeHeartbeat) => Published(nameof(NodeHeartbeat), [Executor], [Quorum]).By<NodeHeartbeat>(heartbeat => heartbeat.Node),
        nameof(NodeInventory) =>
            Published(nameof(NodeInventory), [Executor], [Scheduler]).By<NodeInventory>(report => Sole(report.Node, report.Runs)),
        nameof(RequestConfiguration) =>
            Published(nameof(RequestConfiguration), [Executor], [Scheduler]).By<RequestConfiguration>(request => request.Node),
        nameof(RequestMembership) => Published(nameof(RequestMembership), [Scheduler], [Quorum]),
        // No event for everybody: a cluster.conf holds the passwords of fence devices.
        nameof(ConfigurationPublished) => Published(nameof(ConfigurationPublished), [Scheduler], [Quorum, Scheduler, Executor]),
        // These are sent to the exchange of NodeInventory.
        nameof(NodeInspected) => SentByNode<NodeInspected>(Executor, Scheduler, report => Sole(report.Node, report.Runs)),
        nameof(CopiesSearched) => SentByNode<CopiesSearched>(Executor, Scheduler, report => report.Node),
        nameof(StraysSurveyed) => SentByNode<StraysSurveyed>(Executor, Scheduler, report => report.Node),
        nameof(AttributesReported) => SentByNode<AttributesReported>(Executor, Scheduler, report => report.Node),
        nameof(StartsReported) => SentByNode<StartsReported>(Executor, Scheduler, report => report.Node),
        nameof(OperateService) or nameof(InspectNode) or nameof(SearchForCopies) or nameof(StopCopies) or nameof(FreezesChanged)
            or nameof(AttributesChanged) or nameof(RunRollCommand) or nameof(RebootMachine) or nameof(PrepareStarts)
            or nameof(WithdrawStarts) =>
            new BusRoute(message.Name, [Scheduler], [Executor], IsSent: true),
        nameof(NotifyInstance) => SentByNode<NotifyInstance>(Executor, Executor, notice => notice.Node),
        nameof(InstanceNotified) => SentByNode<InstanceNotified>(Executor, Executor, response => response.Node),
        nameof(HeartbeatAnswer) => new BusRoute(nameof(HeartbeatAnswer), [Quorum], [Executor], IsSent: true),
        // Answers to questions go to the queue that the asker named.
        nameof(ServiceHistory) or nameof(NotFound) => new BusRoute(message.Name, [Scheduler], People, IsSent: true),
        nameof(RmtabChanged) => Event(nameof(RmtabChanged), [Rmtab], [Rmtab]).By<RmtabChanged>(change => change.Node),
        nameof(RequestRmtab) => Published(nameof(RequestRmtab), [Rmtab], [Rmtab]).By<RequestRmtab>(request => request.RequestedBy),
        nameof(SyncRmtab) => SentByNode<SyncRmtab>(Executor, Rmtab, request => request.Node),
        nameof(RmtabSynced) => SentByNode<RmtabSynced>(Rmtab, Executor, response => response.Node),
        _ => null,
    };

    /// <summary>True for a message to which any program may bind a queue.</summary>
    internal static bool HasSubscribers(Type message) => message.Namespace == Namespace
        && RouteOf(message) is { IsSent: false } route && route.Receivers.Contains(Observer);

    /// <summary>Like <see cref="RouteOf"/>, for each message that is sent or received.</summary>
    internal static BusRoute? Find(Type message) => message.Namespace == Namespace ? ByName.GetValueOrDefault(message.Name) : null;

    /// <summary>True for the <see cref="MessageRaised.Component"/> of a process that uses a node's login.</summary>
    internal static bool IsOnNode(string? component) => component is "executor" or "rmtab";

    private static BusRoute By<T>(this BusRoute route, Func<T, NodeName?> speaker) =>
        route with { SpeakerOf = message => speaker((T)message) };

    private static BusRoute SentByNode<T>(BusParty sender, BusParty receiver, Func<T, NodeName?> speaker) =>
        new BusRoute(typeof(T).Name, [sender], [receiver], IsSent: true).By(speaker);

    private static NodeName? Sole(NodeName? node, IReadOnlyList<AgentRun>? runs) =>
        runs?.All(run => run?.Node == node) == false ? null : node;

    private static BusRoute Published(string name, ImmutableSortedSet<BusParty> senders, ImmutableSortedSet<BusParty> receivers) =>
        new(name, senders, receivers);

    /// <summary>What people and their programs may hear as well.</summary>
    private static BusRoute Event(string name, ImmutableSortedSet<BusParty> senders, ImmutableSortedSet<BusParty> receivers) =>
        new(name, senders, receivers.Union(People));
}
