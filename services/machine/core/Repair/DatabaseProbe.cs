namespace Quorate.Machine.Core.Repair;

internal enum PostgresState
{
    /// <summary>Refuses connections, as it does while it starts.</summary>
    Down,
    Hung,
    Primary,
    Streaming,

    /// <summary>A standby without a connection to the primary.</summary>
    Detached,
}

/// <summary>The state of PostgreSQL and Patroni on one server.</summary>
/// <param name="State">From a new connection, because Patroni's own can outlive a hung postmaster.</param>
internal sealed record DatabaseProbe(PostgresState State)
{
    /// <summary>Patroni responds, and has recently read from etcd.</summary>
    public bool IsManaged { get; init; }

    public bool IsLeader { get; init; }

    public bool IsPaused { get; init; }

    /// <summary>Patroni may promote this standby.</summary>
    public bool IsSynchronous { get; init; }

    /// <summary>The bytes of write-ahead log written or replayed.</summary>
    public long? Position { get; init; }

    /// <summary>The timeline of <see cref="Position"/>.</summary>
    public int? Timeline { get; init; }

    public string? SystemIdentifier { get; init; }

    /// <summary>A standby that is set to follow no server, and has replayed all that is on its disk.</summary>
    public bool IsAtEndOfLog { get; init; }

    /// <summary>A rewind or copy did not finish, so the data is unusable. Known only for the local server.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>The major version of the running server.</summary>
    public int? Version { get; init; }

    public bool Works => IsManaged && (State == PostgresState.Streaming || IsLeader);
}
