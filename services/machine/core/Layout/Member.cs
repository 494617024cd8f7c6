namespace Quorate.Machine.Core.Layout;

/// <summary>A machine that was admitted to the cluster.</summary>
/// <param name="Name">Its node name.</param>
/// <param name="Secret">Chosen by the machine; authenticates its setup requests and makes a repeated join recognizable.</param>
/// <param name="Sponsor">The server that admitted it; null for the machine that ran init.</param>
/// <param name="ChangedServers">It became a server that running processes did not know.</param>
internal sealed record Member(string Name, string Secret, string? Sponsor, bool ChangedServers)
{
    /// <summary>Its admission made, changed or ended a pair, so the other servers must adapt.</summary>
    public bool ChangedLayout { get; init; }

    /// <summary>It took the place of another machine, whose address may have differed.</summary>
    public bool IsReplacement { get; init; }

    /// <summary>The operator token that its node had in a backup. Clients keep it until the next rotation.</summary>
    public string? RestoredToken { get; init; }

    /// <summary>The cluster's term at its admission.</summary>
    public int Term { get; init; }

    /// <summary>During a rotation, its next or its previous secret.</summary>
    public string? OtherSecret { get; init; }

    /// <summary>The step of the rotation that it has completed.</summary>
    public RotationStep Rotated { get; init; }

    /// <summary>The member once for each secret that is valid.</summary>
    public Member[] Identities() => OtherSecret is null ? [this] : [this, this with { Secret = OtherSecret, RestoredToken = null }];

    /// <summary>The member as the witness knows it. These secrets open nothing on another machine.</summary>
    public Member BeforeWitness() => this with
    {
        Secret = Secrets.Derive(Secret, "witness"),
        OtherSecret = OtherSecret is null ? null : Secrets.Derive(OtherSecret, "witness"),
        RestoredToken = null,
    };

    public string NodeToken() => Secrets.Derive(Secret, "node token");

    /// <summary>The token of the command line, which is an operator's only on a server.</summary>
    public string OperatorToken() => RestoredToken ?? Secrets.Derive(Secret, "operator token");

    public string BrokerPassword() => Secrets.Derive(Secret, "broker");
}
