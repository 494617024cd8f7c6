namespace Quorate.Tests.Simulation;

/// <summary>One broken safety rule. A simulated store, clock, disk, transport or agent misleads the shipped code.</summary>
internal enum Mutation
{
    /// <summary>All rules hold.</summary>
    None,

    /// <summary>S1: whoever is present has permission, also after quorum dissolved and formed again.</summary>
    PresenceIsPermission,

    /// <summary>S2: the lease counts from when the grant came.</summary>
    LeaseCountsFromArrival,

    /// <summary>S2: silence is measured without the margin.</summary>
    MarginDropped,

    /// <summary>S4: silence is measured by today's settings.</summary>
    SettingsOfToday,

    /// <summary>S2: silence is measured by the wall clock.</summary>
    LossByWallClock,

    /// <summary>S3: a renewal needs no growing sequence.</summary>
    RenewalWithoutSequence,

    /// <summary>S5: time fencing and fence agents end the node's current incarnation, whichever it is.</summary>
    FencedByName,

    /// <summary>S5: an operator's word counts for the node's current incarnation, whichever it is.</summary>
    AcknowledgedByName,

    /// <summary>S5: a second incarnation of a name is admitted beside the first.</summary>
    SecondIncarnationAdmitted,

    /// <summary>S6: a fence device is believed without being asked.</summary>
    FencingSkipped,

    /// <summary>S6: nodes are cut off without quorum too.</summary>
    FencesWhileInquorate,

    /// <summary>S7: time fences nodes whose guard destroys nothing.</summary>
    TimeFencesAnyNode,

    /// <summary>S7: time fences nodes with a fence device too, whose machine may stand still with its guard.</summary>
    TimeFencesBesideDevices,

    /// <summary>S7: time fences a node with a watchdog before its ride-through is over.</summary>
    RideThroughIgnored,

    /// <summary>S7: the watchdog is fed although the stop deadline after a ride-through has passed.</summary>
    RideThroughUnenforced,

    /// <summary>S4: a shorter lease time is stored while a longer lease is still running.</summary>
    TtlLoweredAtOnce,

    /// <summary>S8: an order for another incarnation is carried out, and every life of a node reads one queue.</summary>
    IncarnationUnchecked,

    /// <summary>S8: an order of an old epoch is carried out.</summary>
    EpochUnchecked,

    /// <summary>S8: an owner that does not answer in time is replaced.</summary>
    OwnerReplacedOnDeadline,

    /// <summary>S9: agents that a dead guard or executor had under way go on.</summary>
    OrphansIgnored,

    /// <summary>S9: a stop that ran is believed.</summary>
    StopUnproven,

    /// <summary>S9: the guard keeps an expired lease, so that a late grant revives it.</summary>
    GrantAfterExpiry,

    /// <summary>S10: what was started is stopped and probed by the tree that the configuration has today.</summary>
    TreeOfToday,

    /// <summary>S11: nobody remembers where a service may still run.</summary>
    HoldForgotten,

    /// <summary>S12: two replicas evaluate at once.</summary>
    EvaluationUnlocked,

    /// <summary>S12: a plan is applied under whatever token.</summary>
    TokenUnchecked,

    /// <summary>S12: the two before at once.</summary>
    EvaluationUnguarded,

    /// <summary>S12: a plan is applied although the membership moved since it was made.</summary>
    MembershipUnchecked,

    /// <summary>S12: a plan is applied to rows that others write meanwhile.</summary>
    RowsUnlocked,

    /// <summary>S12: a plan is applied to a row that moved since it was made.</summary>
    VersionUnchecked,

    /// <summary>S13: a deadline is over once its message was published.</summary>
    DeadlineDoneWhenPublished,

    /// <summary>S13: no replica remembers which messages it took.</summary>
    InboxForgotten,

    /// <summary>S13: a command is carried out as often as it comes.</summary>
    CommandTakenAgain,

    /// <summary>S13: the two before at once.</summary>
    CommandsForgotten,

    /// <summary>S13: nobody looks whether a command was answered before it is answered.</summary>
    AnswerUnchecked,

    /// <summary>S6: a device is switched off before the claim is on disk.</summary>
    OffBeforeFlush,

    /// <summary>S6: a replica takes the number of a claim that a crash has undone for its own.</summary>
    LostClaimReused,

    /// <summary>S12: a command is acknowledged before it is on disk.</summary>
    AcceptedBeforeFlush,

    /// <summary>S14: no replica remembers how far the arbiter had counted.</summary>
    ArbiterForgets,

    /// <summary>S14: a database that went back is accepted at once, while leases of the forgotten time last.</summary>
    AcceptanceTooEarly,

    /// <summary>S14: schedulers decide from what a database says that quorum has not looked at.</summary>
    SchedulerForgets,

    /// <summary>S15: no replica extends a lease.</summary>
    NeverExtends,

    /// <summary>S15: a restarted replica has forgotten the leases.</summary>
    LeasesNotSaved,

    /// <summary>S15: a replica declares a node lost while it extends its lease.</summary>
    ExtendedNodeIsSilent,

    /// <summary>S15: a replica extends a lease that it saw lost or withdrawn.</summary>
    ClosedLeaseExtended,

    /// <summary>S15: the extension of one replica is enough.</summary>
    MinorityExtends,

    /// <summary>S15: an extension counts from when it arrived.</summary>
    ExtensionCountsFromArrival,

    /// <summary>S15: an extension permits a start on a node with a fabric device.</summary>
    StartInFailsafe,

    /// <summary>S15: extensions count after a refusal.</summary>
    RefusalIgnored,

    /// <summary>S15: a node uses a new replica set before a grant confirms it.</summary>
    NewSetAlone,

    /// <summary>S15: a node uses only the old replica set during a change.</summary>
    OldSetAlone,

    /// <summary>S15: a restarted executor has forgotten its replica set.</summary>
    SetNotSaved,

    /// <summary>S15: a replica reports before the closed lease is on its disk.</summary>
    CloseNotDurable,

    /// <summary>S15: a replica reports without waiting after its last extension.</summary>
    ReportTooEarly,

    /// <summary>S15: a restarted replica assumes that it never extended.</summary>
    RestartSkipsWait,

    /// <summary>S15: time counts as fencing without reports.</summary>
    ReportsIgnored,

    /// <summary>S15: a restored database is accepted without reports.</summary>
    AcceptanceWithoutReports,

    /// <summary>S15: the database lets a replica without failsafe fence an extendable lease by time.</summary>
    OldVersionFencesByTime,

    /// <summary>S9: the search before a start overlooks a running copy.</summary>
    SearchFindsNothing,

    /// <summary>S2: silence during a database gap never counts.</summary>
    GapRestartsSilence,

    /// <summary>S2: silence counts from the last heartbeat heard, although a later one is stored.</summary>
    SilenceAboveHeard,

    /// <summary>S2: silence during a gap counts in a database that has lost commits.</summary>
    SilenceWithoutTrust,

    /// <summary>S2: silence during a gap counts although no second replica confirms it.</summary>
    SilenceOfOneReplica,

    /// <summary>S2: silence counts for a time in which the replicas did not reach each other.</summary>
    SilenceDuringPartition,

    /// <summary>S2: silence counts for a time in which the replica was paused.</summary>
    SilenceDuringPause,

    /// <summary>S16: the leader key is never released.</summary>
    NeverReleases,

    /// <summary>S16: one replica's view of the primary is enough for a release.</summary>
    ReleaseByOneReplica,

    /// <summary>S16: a release does not wait for two heartbeat intervals.</summary>
    ReleaseTooSoon,

    /// <summary>S16: a release does not check that the key belongs to the silent primary.</summary>
    ReleaseOfAnotherLeader,

    /// <summary>S16: a release does not compare revisions.</summary>
    ReleaseUncompared,

    /// <summary>S16: a release does not rewrite the sync key.</summary>
    ReleaseKeepsSync,

    /// <summary>S16: the key is released although a standby is not synchronous.</summary>
    ReleaseWithoutStandby,

    /// <summary>S16: releases follow each other without a pause.</summary>
    ReleaseRepeated,

    /// <summary>S16: Patroni renews the leader key without a comparison, as 3.0.2 does without the launcher.</summary>
    LeaderKeyOverwritten,

    /// <summary>S17: a server is still armed after a boot.</summary>
    ArmedAcrossBoot,

    /// <summary>S17: a server continues alone although its peer was not found off.</summary>
    AloneBeforeStatus,

    /// <summary>S17: the peer gets a vote while strict mode is off.</summary>
    StrictOffWithTwoVoters,

    /// <summary>S17: a server's etcd member keeps running while it fences.</summary>
    EtcdLeftRunning,

    /// <summary>S16 with a witness: a release does not rewrite the sync key, so the former primary can commit alone.</summary>
    WitnessReleaseKeepsSync,

    /// <summary>S6: a lost node counts as fenced for the scheduler, which promotes another instance.</summary>
    PromotionBeforeFencing,

    /// <summary>S9: a guard whose lease has expired neither demotes nor stops its instance.</summary>
    PrimaryOutlivesLease,

    /// <summary>S9: a failed demotion counts as done.</summary>
    DemotionUnproven,

    /// <summary>S9: the guard forgets that a failed promotion may still take effect.</summary>
    FailedPromotionForgotten,

    /// <summary>Every instance seems to have a promotion score.</summary>
    ScoreAssumed,

    /// <summary>A follower stops after its host, although it should stop first.</summary>
    FollowerStopsLast,

    /// <summary>S17: a server that was alone continues after a boot without evidence about its peer.</summary>
    BootWithoutEvidence,

    /// <summary>S17: a server repeats a failed power-off without regard to its peer's turns.</summary>
    FencesOutOfTurn,

    /// <summary>S6: a pair does not know of maintenance mode.</summary>
    PairIgnoresMaintenance,

    /// <summary>S17: a server without a carrier, or with failing heuristics, races like a healthy one.</summary>
    HandicapIgnored,

    /// <summary>S6: a server is fenced although the others need it for the database and for quorum.</summary>
    LastDatabaseFenced,

    /// <summary>S6: a replica does not see that another server is being fenced.</summary>
    ServersFencedTogether,

    /// <summary>S6: a fenced machine is switched on only while the database works.</summary>
    PowerOnNeedsDatabase,

    /// <summary>S6: after a restart, a quorum replica does not know what it had switched off.</summary>
    FenceOrderForgotten,

    /// <summary>A repair takes any other server that responds for the primary.</summary>
    RebuildWithoutPrimary,

    /// <summary>An etcd member keeps its vote while its data is replaced.</summary>
    VoterRebuilt,

    /// <summary>After an outage of the whole network, a machine whose link returns later is lost like any silent one.</summary>
    LateLinkIsLost,

    /// <summary>S6: exit status 2 of a broken agent counts as off.</summary>
    ExitStatusIsProof,

    /// <summary>S6: a heartbeat from the same boot does not refute a fence.</summary>
    SignOfLifeIgnored,

    /// <summary>S6: a node that learns that it counts as fenced keeps its services for another ttl.</summary>
    FencedNodeWaits,

    /// <summary>S14: after a boot, Patroni promotes a database that was not compared with the others.</summary>
    PromotedUncompared,

    /// <summary>Repair does not read for how long an engine waits for a processor.</summary>
    SlowIsBroken,

    /// <summary>A rolling restart continues when a start has returned.</summary>
    RollingUnchecked,

    /// <summary>A drain succeeds when its node is empty.</summary>
    DrainUnchecked,

    /// <summary>A drill passes a node on which a start has returned.</summary>
    DrillUnchecked,

    /// <summary>S11: the planner ignores what a changed or removed service still holds.</summary>
    GivenUpIgnored,

    /// <summary>S11: the old name of a renamed service is released before the new name is an owner.</summary>
    OldNameReleasedFirst,

    /// <summary>S13: a running service keeps the resources of its old configuration.</summary>
    ChangeNotApplied,

    /// <summary>S18: a successor never learns of its owner's end without the scheduler.</summary>
    NeverTakesOver,

    /// <summary>S18: a successor takes the silence of its owner for its end.</summary>
    TakenWithoutEnd,

    /// <summary>S18: a withdrawal counts as confirmed when it is sent.</summary>
    WithdrawalAssumed,

    /// <summary>S18: a start that was taken is confirmed as withdrawn.</summary>
    TakenStartIgnored,

    /// <summary>S18: the row loses its successor, as with a scheduler of 0.5.0.</summary>
    SuccessorForgotten,

    /// <summary>S18: an executor prepares the starts of an earlier session.</summary>
    AnySession,

    /// <summary>S18: a start is sent before its row is durable.</summary>
    PreparedBeforeCommit,

    /// <summary>S18: a successor is cleared as soon as it is lost, although its lease can still be extended.</summary>
    LostSuccessorCleared,

    /// <summary>S18: a guard does not find what its predecessor journaled in memory.</summary>
    MemoryJournalLost,

    /// <summary>S18: an executor forgets the withdrawal of a start that it has not received yet.</summary>
    EarlyWithdrawalForgotten,

    /// <summary>S18: the epoch of a prepared start is not reserved in the row.</summary>
    NoReservedEpoch,

    /// <summary>S18: a successor takes its starts although no replica has renewed its lease since the end of the owner.</summary>
    TakenWithoutRenewal,

    /// <summary>S19: one replica's vote is enough.</summary>
    OneVote,

    /// <summary>S19: an incarnation counts as ended before the device has reported that it is off.</summary>
    EndedBeforeStatus,

    /// <summary>S20: a node that has a server's extension does not ask the witness for its vote.</summary>
    WitnessNotAsked,

    /// <summary>S21: a heartbeat is renewed from memory although its node has received an order, so no beat follows the decision.</summary>
    AlwaysRoutine,

    /// <summary>S21: a replica that misses a node does not ask the others to store its heartbeats.</summary>
    RenewalsNotRequested,

    /// <summary>S21: a replica remembers a position that it has only read, and that a crash can undo.</summary>
    ReadPositionRemembered,
}
