using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Model.Holdings;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Scheduler.Core.Successors;

/// <summary>Which services can have a successor. Each objection is a clause that says why one has none.</summary>
/// <remarks>A successor starts without the planner, so that its start must not depend on any other service.</remarks>
internal sealed class SuccessorRules(PlacementSituation situation)
{
    /// <summary>Not stored, so that a cluster without devices writes nothing.</summary>
    public const string NoDevice = "its owner has no fence device";

    private readonly bool _hasExclusiveService = situation.Configuration.Services.Any(service => service.Exclusive > 0);

    /// <summary>The prepared successor of a service, or why a started one has none.</summary>
    public static (NodeName? Successor, string? Reason) Shown(ServiceRecord record) => record switch
    {
        { State: not ServiceState.Started } => (null, null),
        { Successor: { Withdrawal: { } reason } } => (null, reason),
        { Successor: { IsPrepared: true } successor } => (successor.Node, null),
        { Successor: { } successor } => (null, $"{successor.Node} has not prepared the start yet"),
        _ => (null, ObjectionOf(record) ?? record.NoSuccessorReason ?? "none is appointed; that needs an owner with a fence device"),
    };

    /// <summary>As far as the record shows.</summary>
    public static string? ObjectionOf(ServiceRecord record) => record switch
    {
        { IsFrozen: true } => "it is frozen",
        not { IsSteady: true, Hold: null, Receiver: null, UnverifiedTarget: null } => "an operation is in progress",
        { Strays: not null } or { OwedSearch: not null } => "a copy may run outside cluster control",
        { IsPartial: true } or { NotStarted: not null } => "some of its resources are stopped",
        _ => null,
    };

    /// <summary>What the record says against its present successor.</summary>
    public static string? ObjectionTo(Successor successor, ServiceRecord record, DateTimeOffset now) =>
        record.NextEpoch != successor.Epoch + 1 ? "an operation is in progress"
        : NodeBans.Find(record, successor.Node, now) is not null ? $"it is banned from {successor.Node}"
        : null;

    /// <summary>By the record, the definition, the owner and the modes of the cluster.</summary>
    public string? ObjectionTo(ServiceRecord record) => situation switch
    {
        { Membership.IsMaintenance: true } => "the cluster is in maintenance mode",
        { Membership.IsLocked: true } => "the cluster is locked",
        { Configuration.ResourceManager.IsDisabled: true } => "the resource manager is disabled",
        _ when situation.Configuration.FindService(record.Name) is { } definition && record.Owner is { } owner =>
            ObjectionToOwner(owner) ?? ObjectionTo(definition) ?? ObjectionOf(record)
            ?? (situation.Changes.ContainsKey(record.Name) ? "it does not run by the active configuration" : null),
        _ => "it is not configured",
    };

    /// <summary>Why a node cannot start services during a database outage (rule S15); null if it can.</summary>
    public string? ObjectionToSuccessor(NodeName name) =>
        situation.Configuration.FindNode(name) is { HasUnfencing: false } node
        && (!node.HasFenceDevice || RideThrough.IsFencedByPower(node))
            ? null : $"{name} would take it over, but is not fenced by power alone";

    private string? ObjectionToOwner(NodeName owner) => situation.Configuration.FindNode(owner) switch
    {
        null or { HasFenceDevice: false } => NoDevice,
        var node when !RideThrough.IsFencedByPower(node) => "its owner is not fenced by power alone",
        _ when situation.Membership.Find(owner)?.FenceDevices?.Any(device => DeviceDistrust.Of(owner, device) is not null) == true =>
            "a fence device of its owner is not trusted",
        _ => null,
    };

    private string? ObjectionTo(ServiceDefinition service)
    {
        ClusterConfiguration configuration = situation.Configuration;
        var holdings = configuration.Holdings.Of(service.Name);
        return service switch
        {
            { InClone: not null } => "it belongs to a clone",
            _ when holdings.Any(held => held.Kind == HoldingKind.Guest) || Lifecycle.IsMigratory(service) => "it is a virtual machine",
            _ when holdings.Any(held => held.Kind == HoldingKind.Export) => "it has an NFS export",
            _ when holdings.Any(held => held.Kind == HoldingKind.Program && held.Key.EndsWith(".timer", StringComparison.Ordinal)) =>
                "it has a timer",
            _ when service is not { Dependencies: [], Preferences: [], Hosts: [] } || !configuration.TiedTo(service.Name).IsEmpty =>
                "its placement is tied to another service",
            _ when configuration.Holdings.RivalsOf(service.Name).Any() => "it shares a device or an address with another service",
            not { Where: null, PreferWhere: null, MoveWhere: null } => "its placement depends on node attributes",
            { Uses: not null } => "its placement depends on capacity",
            _ when _hasExclusiveService => "the cluster has an exclusive service",
            _ => IncompleteServices.Describe(service) is null ? null : "its definition is incomplete",
        };
    }
}
