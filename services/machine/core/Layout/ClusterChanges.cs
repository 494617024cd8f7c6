namespace Quorate.Machine.Core.Layout;

/// <summary>Computes the next revision of a <see cref="ClusterRecord"/> when its members or its layout change.</summary>
/// <remarks>
/// Commands are repeated after an interruption, so each method except <see cref="Without"/> returns the same instance if its change
/// has been made already. A change that is not allowed throws a <see cref="SetupException"/>.
/// </remarks>
internal static class ClusterChanges
{
    /// <summary>Each member has two lines in the tokens file, which is limited to 1000.</summary>
    private const int MembersMax = 256;

    /// <summary>Adds a machine as the witness, or else as a node. A node also becomes a server if one is missing.</summary>
    /// <param name="secret">See <see cref="Member.Secret"/>.</param>
    /// <param name="sponsor">See <see cref="Member.Sponsor"/>.</param>
    public static ClusterRecord Admit(this ClusterRecord cluster, string node, string secret, string? sponsor, bool isWitness = false)
    {
        MachineNames.Check(node);
        if (cluster.Members.FirstOrDefault(member => member.Name.Equals(node, StringComparison.OrdinalIgnoreCase)) is { } known)
        {
            return Secrets.AreEqual(known.Secret, secret) && known.Name == node && isWitness == (cluster.Witness == node) ? cluster
                : throw new SetupException($"another machine has joined as {node}. To take its place, run: quorate join --replace TOKEN");
        }

        if (cluster.Members.Count >= MembersMax || cluster.Members.Any(member => member.Secret == secret))
        {
            throw new SetupException($"cannot add {node}: it has joined under another name, or the cluster has {MembersMax} machines");
        }

        if (cluster.Rotation != RotationStep.None)
        {
            throw new SetupException(SecretRotation.Unfinished);
        }

        Member added = new(node, secret, sponsor, ChangedServers: false) { Term = cluster.Term };
        return isWitness ? AddWitness(cluster, added) : AddNode(cluster, added);
    }

    /// <summary>Gives a member's name and role to another machine.</summary>
    public static ClusterRecord Replace(this ClusterRecord cluster, string node, string secret, string sponsor) =>
        Secrets.AreEqual(cluster.Get(node).Secret, secret) ? cluster
        : cluster.Members.Any(member => member.Secret == secret) ? throw new SetupException("this machine has joined under another name")
        : cluster with
        {
            Revision = cluster.Revision + 1,
            Members =
            [
                .. cluster.Members.Where(member => member.Name != node),
                new Member(node, secret, sponsor, ChangedServers: false)
                {
                    IsReplacement = true, Term = cluster.Term, Rotated = cluster.Rotation,
                    OtherSecret = cluster.Rotation == RotationStep.Trust ? Secrets.Derive(secret, "next secret") : null,
                },
            ],
        };

    /// <summary>Makes the second machine of a cluster with one server a server too.</summary>
    public static ClusterRecord Promote(this ClusterRecord cluster, string node, string secret, string sponsor) =>
        !Secrets.AreEqual(cluster.Get(node).Secret, secret)
            ? throw new SetupException($"another machine has joined as {node}; run this command on that machine")
        : cluster.IsServer(node) ? cluster
        : cluster is { HasOwnEngines: true, Servers.Count: 1, Members.Count: 2 }
            ? (cluster.Without(node) with { ServersWanted = ClusterRecord.ServersMax }).Admit(node, secret, sponsor)
            : throw new SetupException("--server needs a cluster of one server and one other node, with its own database and broker");

    /// <summary>Removes a member. A server leaves a vacancy, which the next node fills.</summary>
    public static ClusterRecord Without(this ClusterRecord cluster, string node) => cluster with
    {
        Revision = cluster.Revision + 1,
        Members = [.. cluster.Members.Where(member => member.Name != node)],
        Witness = cluster.Witness == node ? null : cluster.Witness,
        HadWitness = cluster.HadWitness || cluster.Witness == node,
        PlannedWitness = cluster.PlannedWitness == node ? null : cluster.PlannedWitness,
        Vacancies = cluster.IsServer(node) ? [.. cluster.Vacancies.Union([node])] : cluster.Vacancies,
    };

    /// <summary>Makes a pair of the two servers that remain of three.</summary>
    public static ClusterRecord AsPair(this ClusterRecord cluster) => cluster.IsPair ? cluster
        : cluster is { HasOwnEngines: true, Members.Count: 2 } && cluster.JoinedServers() is [_, _] servers
            ? cluster with { Revision = cluster.Revision + 1, IsPair = true, Servers = servers, Vacancies = [] }
            : throw new SetupException(
                "a pair needs exactly two machines that are servers, with their own database and broker. "
                + "To make a node a server, run there: quorate join --server TOKEN");

    /// <summary>Replaces the broker cluster with independent brokers.</summary>
    public static ClusterRecord WithStandbyBrokers(this ClusterRecord cluster) => cluster.HasStandbyBrokers ? cluster
        : cluster is { HasOwnEngines: true, ServersWanted: > 1 }
            ? cluster with { Revision = cluster.Revision + 1, HasStandbyBrokers = true }
            : throw new SetupException("independent brokers need several servers that run their own database and broker");

    private static ClusterRecord AddWitness(ClusterRecord cluster, Member added) =>
        cluster.IsPairWithoutWitness && cluster.JoinedServers().Length == 2 && !cluster.IsServer(added.Name)
            ? cluster with
            {
                Revision = cluster.Revision + 1,
                Witness = added.Name,
                PlannedWitness = cluster.PlannedWitness == added.Name ? added.Name : null,
                Members = [.. cluster.Members, added with { ChangedServers = true, ChangedLayout = true }],
            }
            : throw new SetupException(cluster.Witness is { } witness
                ? $"the cluster has the witness {witness}. To use another name, first run: quorate node remove {witness}"
                : "a witness needs a pair of two joined servers, and a third machine. See quorate status for what the pair lacks");

    private static ClusterRecord AddNode(ClusterRecord cluster, Member added)
    {
        IReadOnlyList<string> servers = cluster.IsServer(added.Name) ? cluster.Servers
            : cluster.Vacancies is [var vacant, ..] ? [.. cluster.Servers.Select(server => server == vacant ? added.Name : server)]
            : cluster.Servers.Count < cluster.ServersWanted ? [.. cluster.Servers, added.Name]
            : cluster.Servers;
        CheckServers(cluster, servers);
        bool isPair =
            cluster.HasOwnEngines && servers.Count == 2 && (cluster.IsPair || cluster.Servers.Count == 1 || cluster.Members.Count == 0);
        bool changesServers = !servers.SequenceEqual(cluster.Servers);
        bool changesLayout = changesServers && (isPair || cluster.IsPair);
        return cluster with
        {
            Revision = cluster.Revision + 1,
            Servers = servers,
            IsPair = isPair,
            PlannedWitness = isPair ? cluster.PlannedWitness : null,
            Vacancies = [.. cluster.Vacancies.Where(name => name != added.Name && servers.Contains(name))],
            Members = [.. cluster.Members, added with { ChangedServers = changesServers, ChangedLayout = changesLayout }],
        };
    }

    /// <param name="servers">The servers after a node has been added.</param>
    private static void CheckServers(ClusterRecord cluster, IReadOnlyList<string> servers)
    {
        if (cluster.Witness is { } witness && servers.Count > 2)
        {
            throw new SetupException($"a third server takes the place of the witness. First run: quorate node remove {witness}");
        }

        if (cluster.Broker is null && servers.DistinctBy(server => server.Contains('.')).Count() > 1)
        {
            throw new SetupException($"RabbitMQ needs all server names short or all fully qualified: {string.Join(", ", servers)}");
        }

        if ((servers.Count > 1 && DatabaseAccess.IsLocal(cluster.Secrets?.Database))
            || ((cluster.Members.Count > 0 || cluster.PlannedNodes.Count > 1) && cluster.Broker is { } url && new Uri(url).IsLoopback))
        {
            throw new SetupException("the database or broker has a local address, which means a different server on each machine. "
                + "A cluster of several machines needs a host name in --database and --broker");
        }
    }
}
