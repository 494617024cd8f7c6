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

    /// <summary>Release 0.5.0 refuses <c>join --adopt</c> without this field.</summary>
    public bool CanAdopt { get; } = true;

    /// <summary>Release 0.5.0 refuses to form a pair or to add a witness without this field.</summary>
    public bool KnowsPairs { get; } = true;

    /// <summary>After a fetch, false while the server's broker has no user and key of its own; see <see cref="EngineAccounts"/>.</summary>
    public bool KnowsProxies { get; init; }

    /// <summary>The sender's copy of the record; null after a fetch if the sender is not a member.</summary>
    public ClusterRecord? Cluster { get; init; }

    /// <summary>After a check of the database, the newest major version of PostgreSQL that the server has.</summary>
    public int? PostgresVersion { get; init; }

    /// <summary>After a fetch or a check of the restart, the revision of the server's record.</summary>
    public long Revision { get; init; }

    /// <summary>After a fetch, the term to which the server's data belongs.</summary>
    public int Term { get; init; }

    /// <summary>False from release 0.5.0, which edits no entry and issues no certificate for another machine.</summary>
    public bool KnowsIdentities { get; init; }

    /// <summary>After a check of the restart, true once its processes have restarted with this release.</summary>
    public bool IsRestarted { get; init; }

    /// <summary>The text of cluster.conf after an edit, or an issued certificate with its key.</summary>
    public string? Text { get; init; }

    /// <summary>After a fetch.</summary>
    public MachineFacts? Facts { get; init; }

    /// <summary>Refuses the response to a fetch if it is from a release before 0.5.0, which sends no facts.</summary>
    public MachineFacts RequireFacts(string server) =>
        Facts ?? throw new SetupException($"{server} runs a release before 0.5.0; install 0.5.0 there first");
}
