using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Scheduler.Core;

/// <summary>
/// One service's row: all that is remembered of it. Only <see cref="Lifecycle"/> makes the next one from the last. While
/// <see cref="Owner"/> is set that incarnation may run the service, and no other may (rule S8).
/// </summary>
/// <remarks>Source: rgmanager.md 3.1 (the state record) and 3.8; DESIGN 3 and 5.</remarks>
public sealed record ServiceRecord
{
    public required ServiceName Name { get; init; }

    public required ServiceState State { get; init; }

    /// <summary>The node that runs it or may run it; null exactly when none may, save a <see cref="Hold"/>.</summary>
    public NodeName? Owner { get; init; }

    /// <summary>Set exactly when <see cref="Owner"/> is.</summary>
    public Incarnation? OwnerIncarnation { get; init; }

    public NodeName? LastOwner { get; init; }

    /// <summary>From 0; grows by one or more with every operation, never back.</summary>
    public required long Epoch { get; init; }

    /// <summary>
    /// The highest epoch given to any node; above <see cref="Epoch"/> only while the newest order stopped a stray beside the owner. What
    /// the owner says is compared with <see cref="Epoch"/>, what comes next is above both.
    /// </summary>
    public long NewestEpoch { get; init; }

    /// <summary>The membership generation of the newest decision; an older membership must not judge this row (rule S5).</summary>
    public long Generation { get; init; }

    public bool IsFrozen { get; init; }

    public bool IsPartial { get; init; }

    /// <summary>The owner's latest <see cref="InventoryEntry.LeftStopped"/>; meaningful only while <see cref="IsPartial"/>.</summary>
    public ImmutableArray<string> LeftStopped { get; init; } = [];

    /// <summary>From the end of a partial run until the next start has succeeded: what it ran without. Otherwise null.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? RanWithout { get; init; }

    /// <summary>The resources that its definition lacked at the last evaluation, as status shows them; null if it was complete.</summary>
    public string? IncompleteReason { get; init; }

    /// <summary>The owner's latest <see cref="InventoryEntry.NotStarted"/>.</summary>
    public string? NotStarted { get; init; }

    /// <summary>The resource that the owner reports as failed while the service is still started, as when it is frozen.</summary>
    public string? FailedResource { get; init; }

    /// <summary>The owner's latest <see cref="InventoryEntry.Degradation"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Degradation { get; init; }

    /// <summary>The failure for which its recovery policy disabled it, until an operator enables or disables it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? DisabledFor { get; init; }

    /// <summary>Starts for recovery since the last ordinary start.</summary>
    public int Restarts { get; init; }

    /// <summary>When it was restarted for recovery, oldest first; as many as its limit of restarts counts.</summary>
    public ImmutableArray<DateTimeOffset> RestartTimes { get; init; } = [];

    /// <summary>When it took this state.</summary>
    public required DateTimeOffset Since { get; init; }

    /// <summary>Why it is in this state, in words.</summary>
    public required string Reason { get; init; }

    /// <summary>When its owner's start ended, by that node's clock in milliseconds; only its later inventories know of the start.</summary>
    public long StartEndedAt { get; init; }

    public PendingOperation? Pending { get; init; }

    public Hold? Hold { get; init; }

    /// <summary>False until the autostart rule was applied, it was started, or an operator disabled it: it never ran.</summary>
    public bool WasEvaluated { get; init; }

    /// <summary>Stopped by an operator: stays so until a node goes or comes (scenario 24).</summary>
    public bool AwaitsTransition { get; init; }

    /// <summary>Stopped by an operator: stays so until it is enabled.</summary>
    public bool AwaitsOperator { get; init; }

    /// <summary>Where a migration brings it: that incarnation may run it too, until it is proven that it does not.</summary>
    public Hold? Receiver { get; init; }

    /// <summary>The target of a transfer until it is known where the guest runs. It outlasts the receiver's incarnation.</summary>
    public NodeName? UnverifiedTarget { get; init; }

    /// <summary>Set while a guest that should leave its owner keeps running there because it could not be migrated.</summary>
    public FailedMigration? FailedMigration { get; init; }

    /// <summary>Set from a stop ahead of a hard dependency until the next start.</summary>
    public DependencyStop? StoppedFor { get; init; }

    /// <summary>
    /// Not started by itself before this instant, and while it runs not asked again to follow a newer configuration (rule S13); null when it
    /// need not wait.
    /// </summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>How many journeys in a row ended without a start, or how often in a row its owner refused to change it; sets the back-off.</summary>
    public int StartFailures { get; init; }

    public Journey? Journey { get; init; }

    /// <summary>Set while the next start needs a search because an earlier one was blocked or interrupted.</summary>
    public OwedSearch? OwedSearch { get; init; }

    /// <summary>Nodes that came up while it was busy on its owner, in name order: looked at as soon as it is at rest there.</summary>
    public ImmutableArray<NodeName> Newcomers { get; init; } = [];

    /// <summary>The digest of the placement rules under which its node was last chosen; null in a row from before 0.3.0.</summary>
    public string? PlacedBy { get; init; }

    /// <summary>
    /// The digest of the configuration by which it runs, or may run, on its owner or where it is held; of no meaning without both. Null in
    /// rows of before this was kept.
    /// </summary>
    public string? RunsBy { get; init; }

    /// <summary>Without <see cref="RunsBy"/>: the digest of the configuration at its last command or rename.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? DefinedBy { get; init; }

    /// <summary>The digest of the configuration from which its <see cref="ServiceChange"/> is derived.</summary>
    internal string? ComparedBy => RunsBy ?? DefinedBy;

    /// <summary>The version of the newest configuration whose resources it was allowed to start; 0 if that is not known.</summary>
    public int RunsByVersion { get; init; }

    /// <summary>The service whose running resources it took over in a rename; null if it never did.</summary>
    public Predecessor? RenamedFrom { get; init; }

    /// <summary>The digest of the configuration for which it has already stopped what that one no longer has as it is; null while it has not.</summary>
    public string? PrunedFor { get; init; }

    /// <summary>The digest of the configuration that its owner refused to follow last; null once it followed one.</summary>
    public string? RefusedFor { get; init; }

    /// <summary>True since it was taken out of the configuration; should it come back, it begins as a new one.</summary>
    public bool IsRemoved { get; init; }

    /// <summary>The incarnations on which an operator confirmed a failed stop; at most one for each node.</summary>
    public ImmutableArray<Hold> ConfirmedStops { get; init; } = [];

    /// <summary>True for a stopped member of a clone that is not meant to run, such as the instance of a drained node.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDormant { get; init; }

    /// <summary>See <see cref="NodeFailures"/>; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal ImmutableList<NodeFailure>? FailedOn { get; init; }

    /// <summary>See <see cref="NodeBans"/>; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal ImmutableList<NodeBan>? Bans { get; init; }

    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal ProvenNodes? RanOn { get; init; }

    /// <summary>See <see cref="Standbys.FailedVerifications"/>; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<Standbys.FailedVerification>? FailsOn { get; init; }

    /// <summary>Its units that are known to have no default verification; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? PlainUnits { get; init; }

    /// <summary>For a role: the promotion score that its instance had as a replica; null if that is not known.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal int? ElectedWith { get; init; }

    /// <summary>The copies that nodes have found outside cluster control, in the order of the nodes; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<Health.KnownStray>? Strays { get; init; }

    /// <summary>For a role that should leave its owner: why no other instance can take it.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? NoSuccessor { get; init; }

    /// <summary>While this is set, the record keeps its owner and its resources (rule S18).</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal Successors.Successor? Successor { get; init; }

    /// <summary>Why the last review of a started service gave it no <see cref="Successor"/>.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? NoSuccessorReason { get; init; }

    /// <summary>For a role: why none of the running replicas could be promoted.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? NoReplica { get; init; }

    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal CheckHistory? Checks { get; init; }

    /// <summary>See <see cref="ServiceFacts"/>; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<ResourceFact>? Facts { get; init; }

    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal FailingCheck? FailingCheck { get; init; }

    /// <summary>True until it has passed its checks after a start or a failure.</summary>
    internal bool AwaitsCheck => Checks?.Result is CheckResult.Pending or CheckResult.Failed;

    /// <summary>Since when <c>move_where</c> ranks another node above its owner.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal DateTimeOffset? OutrankedSince { get; init; }

    /// <summary>True if an operator has stopped it, or has not enabled it.</summary>
    internal bool IsSwitchedOff => Journey is null && (State == ServiceState.Disabled || AwaitsOperator || AwaitsTransition);

    /// <summary>How many consecutive runs failed soon after their start.</summary>
    public int ShortRuns { get; init; }

    /// <summary>True while recoveries are delayed because the service keeps failing soon after its start.</summary>
    public bool IsFlapping => ShortRuns >= Flapping.Threshold;

    /// <summary>True for a failed service whose stop is being repeated.</summary>
    public bool IsRetryingStop => State == ServiceState.Failed && Hold is { Interrupted: not null };

    /// <summary>True when its journey goes on with the planner's next word.</summary>
    public bool AwaitsPlacement => Journey is not null && Owner is null && IsIdle;

    /// <summary>True for a started service that is neither frozen nor in a workflow, so that a plan may move or stop it.</summary>
    internal bool IsSteady => this is { State: ServiceState.Started, IsFrozen: false, Journey: null, Pending: null };

    /// <summary>True while a requested migration waits for its plan.</summary>
    internal bool AwaitsMigration => this is { State: ServiceState.Started, Pending: null, Journey.Intent: Intent.Migrate };

    /// <summary>True while no start or stop is under way; a probe changes nothing and stands in nobody's way.</summary>
    public bool IsIdle => Pending is null or { Action: NodeAction.Probe };

    /// <summary>The epoch of the pending operation; the record's own where none is pending.</summary>
    public long PendingEpoch => Pending?.Epoch ?? Epoch;

    /// <summary>An epoch that no order of this service had; executors refuse any other (rule S8).</summary>
    public long NextEpoch => Math.Max(Epoch, NewestEpoch) + 1;

    /// <summary>The row of a service nobody has seen yet.</summary>
    public static ServiceRecord New(ServiceName name, DateTimeOffset now) => new()
    {
        Name = name,
        State = ServiceState.Uninitialized,
        Epoch = 0,
        Since = now,
        Reason = "never evaluated",
    };

    /// <summary>True if the change to <paramref name="next"/> stops, moves or demotes a running service.</summary>
    internal bool IsInterruptedBy(ServiceRecord next) =>
        this is { State: ServiceState.Started, Pending: null } && next.OwnerIncarnation == OwnerIncarnation
        && next is { State: ServiceState.Stopping or ServiceState.Migrating } or { Pending.Action: NodeAction.Stop or NodeAction.Condstop };
}
