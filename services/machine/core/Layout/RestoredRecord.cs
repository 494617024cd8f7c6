namespace Quorate.Machine.Core.Layout;

/// <summary>The record with which one server founds the cluster of a backup again.</summary>
internal static class RestoredRecord
{
    /// <summary>Of an unfinished rotation, it keeps the secrets that were in use.</summary>
    /// <param name="random">The source of the credentials by which the machines know each other. Those of clients are kept.</param>
    public static ClusterRecord Of(ClusterRecord saved, string self, string random, DateTimeOffset now) =>
        !saved.JoinedServers().Contains(self)
        ? throw new SetupException($"{self} was not a server; give one of {string.Join(", ", saved.JoinedServers())} with --node")
        : saved with
        {
            Servers = [.. saved.Servers.OrderBy(server => server != self)],
            PlannedNodes = [.. saved.Members.Select(member => member.Name).Where(name => name != saved.Witness)],
            Founding = Math.Max(saved.Founding + 1, now.ToUnixTimeMilliseconds()),
            Members = [new(self, random, Sponsor: null, ChangedServers: false) { RestoredToken = saved.Get(self).OperatorToken() }],
            RmtabPassword = Secrets.Derive(random, "rmtab"),
            Secrets = saved.RequireSecrets() with { FirstSeed = Secrets.Derive(random, "engines") },
            Identities = IdentityStep.Enforced,
            Unconfirmed = null,
            WitnessKnewSecrets = saved.WitnessKnewSecrets || saved is { Witness: not null, Identities: not IdentityStep.Enforced },
            Witness = null,
            HadWitness = false,
            PlannedWitness = saved.Witness,
            ForcedStart = null,
            LeaseMilliseconds = null,
            Rotation = RotationStep.None,
            Authority = SecretRotation.AuthorityInUse(saved),
        };
}
