namespace Quorate.Machine.Core.Layout;

/// <summary>A step begins when every machine has completed the one before, so machines in neighboring steps work together.</summary>
internal enum RotationStep
{
    None,

    /// <summary>The new authority and tokens are accepted.</summary>
    Trust,

    /// <summary>They are used, and the passwords change.</summary>
    Switch,

    /// <summary>The old authority and tokens are refused, and the sessions of the old passwords end.</summary>
    Revoke,
}

/// <summary>The changes of the cluster record in a rotation (decision 0045).</summary>
internal static class SecretRotation
{
    public const string Unfinished = "a rotation of the secrets is unfinished; run on a server: quorate rotate";

    private const string CertificateStart = "-----BEGIN CERTIFICATE-----";

    /// <summary>The machines that have yet to complete the present step.</summary>
    public static string[] Pending(ClusterRecord cluster) =>
        [.. cluster.Members.Where(member => member.Rotated != cluster.Rotation).Select(member => member.Name)];

    public static string AuthorityInUse(ClusterRecord cluster) =>
        cluster.Authority.LastIndexOf(CertificateStart, StringComparison.Ordinal) is > 0 and var second
            ? cluster.Authority[..second] : cluster.Authority;

    public static ClusterRecord Confirm(ClusterRecord cluster, string node, RotationStep step) =>
        cluster.Rotation != step || !Pending(cluster).Contains(node) ? cluster
        : With(cluster, step, member => member.Name == node ? member with { Rotated = step } : member);

    /// <summary>Begins the step after <paramref name="from"/>. Returns the same record if that is not due.</summary>
    /// <param name="random">The source of the new passwords and tokens.</param>
    /// <param name="authority">Used by the first step.</param>
    public static ClusterRecord Advance(ClusterRecord cluster, RotationStep from, string random, (string Certificate, string Key) authority)
    {
        Secrets secrets = cluster.RequireSecrets();
        string inUse = AuthorityInUse(cluster);
        return cluster.Rotation != from || Pending(cluster).Length > 0 ? cluster : from switch
        {
            RotationStep.None => With(cluster, RotationStep.Trust, one => one with { OtherSecret = Secrets.Derive(random, one.Name) }) with
            {
                Authority = cluster.Authority + authority.Certificate,
                FirstAuthority = cluster.FirstAuthority ?? cluster.Authority,
                Secrets = secrets with { NextAuthorityKey = authority.Key, FirstSeed = secrets.FirstSeed ?? secrets.Seed },
            },
            RotationStep.Trust => With(cluster, RotationStep.Switch, Swap) with
            {
                Authority = cluster.Authority[inUse.Length..] + inUse,
                RmtabPassword = Secrets.Derive(random, "rmtab"),
                Secrets = secrets with { AuthorityKey = secrets.NextAuthorityKey ?? throw Lost(), NextAuthorityKey = null, Seed = random },
            },
            RotationStep.Switch =>
                With(cluster, RotationStep.Revoke, one => one with { OtherSecret = null }) with { Authority = inUse },
            _ => With(cluster, RotationStep.None, one => one with { Rotated = RotationStep.None }) with { WitnessKnewSecrets = false },
        };
    }

    private static Member Swap(Member member) =>
        member with { Secret = member.OtherSecret ?? throw Lost(), OtherSecret = member.Secret, RestoredToken = null };

    private static SetupException Lost() => new($"{MachinePaths.RecordFile} lacks the new secrets; copy it from another server");

    private static ClusterRecord With(ClusterRecord cluster, RotationStep step, Func<Member, Member> change) =>
        cluster with { Revision = cluster.Revision + 1, Rotation = step, Members = [.. cluster.Members.Select(change)] };
}
