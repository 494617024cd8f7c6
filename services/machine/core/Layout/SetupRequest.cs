namespace Quorate.Machine.Core.Layout;

internal enum JoinKind
{
    /// <summary>A node, and a server if one is missing.</summary>
    Node,

    /// <summary>The second server, for a machine that is a node already.</summary>
    Server,
    Witness,
}

/// <summary>A request to a server's setup port.</summary>
/// <param name="Action">One of the constants.</param>
/// <param name="Node">The sender.</param>
/// <param name="Secret">The sender's <see cref="Member.Secret"/>.</param>
internal sealed record SetupRequest(string Action, string Node, string Secret)
{
    // With a join token.
    public const string Check = "check";
    public const string Join = "join";

    // From a member.
    public const string Fetch = "fetch";
    public const string Leave = "leave";
    public const string ConfirmRotation = "confirm-rotation";
    public const string ConfirmIdentity = "confirm-identity";

    // From a node, about itself.
    public const string EditEntry = "edit-entry";

    // From the witness.
    public const string Issue = "issue";

    // From a server.
    public const string Store = "store";
    public const string Renew = "renew";
    public const string Restart = "restart";
    public const string RestartReplicas = "restart-replicas";
    public const string CheckDatabase = "check-database";
    public const string CheckRestart = "check-restart";
    public const string CheckAddress = "check-address";
    public const string UpgradeDatabase = "upgrade-database";
    public const string ApplyLayout = "apply-layout";
    public const string RepairEtcd = "repair-etcd";
    public const string Follow = "follow";
    public const string Report = "report";
    public const string AdvanceRotation = "advance-rotation";
    public const string ApplyRotation = "apply-rotation";

    /// <summary>The step of a rotation that is confirmed, or that ends.</summary>
    public RotationStep Step { get; init; }

    /// <summary>What a joining machine asks to become; null in other requests.</summary>
    public JoinKind? Kind { get; init; }

    /// <summary>The <see cref="MachineState.Address"/> that the sender is about to use.</summary>
    public string? Address { get; init; }

    /// <summary>The time range of a report.</summary>
    public DateTimeOffset Since { get; init; }

    public DateTimeOffset Until { get; init; }

    public string? Token { get; init; }

    public EntryEdit Edit { get; init; }

    /// <summary>The step for which the sender has written its credentials.</summary>
    public IdentityStep Identities { get; init; }

    /// <summary>The file for which a certificate is to be issued.</summary>
    public string? CertificateFile { get; init; }

    /// <summary>The certificate and key that it replaces, if the key is to be kept.</summary>
    public string? Certificate { get; init; }

    /// <summary>Set by a joining machine of release 0.6.0 or later.</summary>
    public bool KnowsIdentities { get; init; }

    public ClusterRecord? Cluster { get; init; }

    /// <summary>A server of release 0.5.0 refuses some joins without this field.</summary>
    public bool KnowsProxies { get; } = true;

    /// <summary>Set by a joining machine of release 0.5.0 or later.</summary>
    public bool KnowsFoundings { get; init; }

    /// <summary>The joining machine takes the place of the member that has its name.</summary>
    public bool Replaces { get; init; }

    /// <summary>A fetch also asks for the <see cref="Returning.MachineFacts.NamesakeBoot"/>.</summary>
    public bool SeeksNamesake { get; init; }
}
