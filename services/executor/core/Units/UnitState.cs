using System.Collections.Immutable;

namespace Quorate.Executor.Core.Units;

/// <summary>What systemd knows about one unit at one instant. Source: org.freedesktop.systemd1(5).</summary>
/// <param name="Name">The unit's primary name, with its type.</param>
internal sealed record UnitState(string Name)
{
    /// <summary>The primary name and the aliases.</summary>
    public ImmutableArray<string> Names { get; init; } = [];

    /// <summary>Why systemd cannot load the unit; null if it is loaded.</summary>
    public string? LoadError { get; init; }

    public string ActiveState { get; init; } = "inactive";

    public string SubState { get; init; } = "dead";

    /// <summary>When the unit last became active, in microseconds of CLOCK_MONOTONIC; 0 if it never did.</summary>
    public long ActiveSince { get; init; }

    public bool HasJob { get; init; }

    public bool HasProcesses { get; init; }

    /// <summary>The <c>Type=</c> of a service; empty for other units.</summary>
    public string Type { get; init; } = "";

    public bool RemainsAfterExit { get; init; }

    public UnitResult Result { get; init; } = UnitResult.Success;

    /// <summary>How often <c>Restart=</c> has started the unit again.</summary>
    public long Restarts { get; init; }

    /// <summary>Null if the unit sets no limit.</summary>
    public TimeSpan? StopTimeout { get; init; }

    public string UnitFileState { get; init; } = "";

    public ImmutableArray<string> DropIns { get; init; } = [];

    /// <summary>The conditions and assertions.</summary>
    public ImmutableArray<UnitCondition> Conditions { get; init; } = [];

    /// <summary>The assignments of <c>Environment=</c>.</summary>
    public ImmutableArray<string> Environment { get; init; } = [];

    /// <summary>True for a socket that starts a service for each connection.</summary>
    public bool Accepts { get; init; }

    public bool AllowsIsolate { get; init; }

    /// <summary>True if systemd starts or stops the unit only as a dependency of another.</summary>
    public bool RefusesRequests { get; init; }

    /// <summary>The units that belong to this one and stop with it.</summary>
    public ImmutableArray<string> Parts { get; init; } = [];

    /// <summary>The units of which this one is a part.</summary>
    public ImmutableArray<string> Wholes { get; init; } = [];

    /// <summary>True if its start and its reload both only run <c>true</c>, because its parts do the work.</summary>
    public bool IsUmbrella { get; init; }

    /// <summary>The units that start with this one.</summary>
    public ImmutableArray<string> Dependencies { get; init; } = [];

    /// <summary>The units that cannot run without this one.</summary>
    public ImmutableArray<string> Dependents { get; init; } = [];

    /// <summary>The units that can start this one at any time while they are active.</summary>
    public ImmutableArray<string> Activators { get; init; } = [];

    /// <summary>The units that start this one when they start or end.</summary>
    public ImmutableArray<string> Requesters { get; init; } = [];

    /// <summary>The units that this socket, timer, path or automount starts.</summary>
    public ImmutableArray<string> Triggers { get; init; } = [];

    public ImmutableArray<string> After { get; init; } = [];

    public ImmutableArray<string> Before { get; init; } = [];

    public bool IsActive => ActiveState is "active" or "reloading" or "refreshing";

    public bool IsInactive => ActiveState is "inactive" or "failed";

    /// <summary>True only if nothing of the unit is left, and nothing is about to start (rule S9).</summary>
    public bool IsStopped => IsInactive && !HasProcesses && !HasJob;

    /// <summary>True while systemd starts or stops the unit, or is going to.</summary>
    public bool IsChanging => !IsActive && (HasJob || !IsInactive);

    public bool AwaitsRestart => SubState.StartsWith("auto-restart", StringComparison.Ordinal);

    /// <summary>True for a service that is inactive once it has done its work.</summary>
    public bool IsJob => Type == "oneshot" && !RemainsAfterExit;

    public bool IsEnabled => UnitFileState is "enabled" or "enabled-runtime";

    /// <summary>True if the unit's only purpose is to start another.</summary>
    public bool IsTrigger => UnitName.TypeOf(Name) is "socket" or "timer" or "path" or "automount";

    /// <summary>True for a target that represents a stage of the boot.</summary>
    public bool IsBootTarget => Name.Split('.') is [var stage, "target"] && (AllowsIsolate || stage is "default"
        or "multi-user" or "basic" or "sysinit" or "sockets" or "timers" or "paths" or "local-fs" or "remote-fs");

    /// <summary>The pattern of the names of the services that serve this socket's connections; null for other units.</summary>
    public string? ConnectionPattern => Accepts ? $"{UnitName.WithoutType(Name).Split('@')[0]}@*.service" : null;

    /// <summary>The state in words, such as <c>db.service has failed: killed by signal 9</c>.</summary>
    public string Description => this switch
    {
        { LoadError: { } error, IsStopped: true } => error,
        { AwaitsRestart: true } => $"systemd is going to restart {Name}{Result.Suffix}",
        { IsInactive: true, HasJob: true } => $"{Name} waits for a job of systemd",
        { ActiveState: "failed" } => $"{Name} has failed{Result.Suffix}",
        { IsInactive: true, HasProcesses: true } => $"{Name} is inactive, but has left processes",
        _ => $"{Name} is {ActiveState} ({SubState}){Result.Suffix}",
    };
}
