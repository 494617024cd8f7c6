using Quorate.Machine.Core.Returning;

namespace Quorate.Machine.Core.Layout;

/// <summary>The result of a <see cref="SetupRequest"/>.</summary>
internal sealed record SetupResponse
{
    public string? Error { get; init; }

    public bool IsTransient { get; init; }

    /// <summary>The server's part of a report, by file name.</summary>
    public Dictionary<string, string>? Files { get; init; }

    public MachineRole? Role { get; init; }

    /// <summary>After a check, the server's clock.</summary>
    public DateTimeOffset? Time { get; init; }

    /// <summary>After a check, true if the server's release supports <c>--adopt</c>.</summary>
    public bool CanAdopt { get; init; }

    /// <summary>After a check or a fetch, true if the server's release supports pairs and witnesses.</summary>
    public bool KnowsPairs { get; init; }

    /// <summary>After a fetch, true if the server can use independent brokers: its release has them, and its broker its own key.</summary>
    public bool KnowsProxies { get; init; }

    /// <summary>The sender's copy of the record; null after a fetch if the sender is not a member.</summary>
    public ClusterRecord? Cluster { get; init; }

    /// <summary>After a check of the database, the newest major version of PostgreSQL that the server has.</summary>
    public int? PostgresVersion { get; init; }

    /// <summary>After a fetch, the revision of the server's record.</summary>
    public long Revision { get; init; }

    /// <summary>After a fetch, the term to which the server's data belongs.</summary>
    public int Term { get; init; }

    /// <summary>After a fetch. A release before 0.5.0 sends none.</summary>
    public MachineFacts? Facts { get; init; }
}
