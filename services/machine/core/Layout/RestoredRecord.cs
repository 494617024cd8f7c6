namespace Quorate.Machine.Core.Layout;

/// <summary>The record with which one server founds the cluster of a backup again.</summary>
internal static class RestoredRecord
{
    /// <summary>Of an unfinished rotation, it keeps the secrets that were in use.</summary>
    public static ClusterRecord Of(ClusterRecord saved, string self) => !saved.JoinedServers().Contains(self)
        ? throw new SetupException($"{self} was not a server; give one of {string.Join(", ", saved.JoinedServers())} with --node")
        : saved with
        {
            Servers = [.. saved.Servers.OrderBy(server => server != self)],
            PlannedNodes = [.. saved.Members.Select(member => member.Name).Where(name => name != saved.Witness)],
            Members = [new(self, saved.Get(self).Secret, Sponsor: null, ChangedServers: false)],
            Witness = null,
            ForcedStart = null,
            LeaseMilliseconds = null,
            Rotation = RotationStep.None,
            Authority = SecretRotation.AuthorityInUse(saved),
        };
}
