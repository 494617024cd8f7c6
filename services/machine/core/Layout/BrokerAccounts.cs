using Quorate.Contracts;
using Quorate.Hosting.Access;

namespace Quorate.Machine.Core.Layout;

/// <summary>The broker users of an installation. With credentials in the URL of an existing broker, all processes share those.</summary>
internal static class BrokerAccounts
{
    private const int PrefixDigits = 8;

    /// <summary>The value of <c>Quorate:Bus</c> for one process.</summary>
    public static string Url(ClusterRecord cluster, BusParty party, string node)
    {
        UriBuilder url = new(cluster.Broker ?? $"amqps://{Nearest(cluster, node)}:{Ports.Amqp}/");
        if (url.UserName.Length == 0)
        {
            (url.UserName, url.Password) = (Grant(cluster, party, node).User, Password(cluster, party, node));
        }

        return url.Uri.AbsoluteUri;
    }

    /// <summary>Rmtab uses its node's login once no broker can have the permissions of 0.5.0. It rereads the file to reconnect.</summary>
    public static string RmtabUrl(ClusterRecord cluster, string node) =>
        Url(cluster, cluster.Identities == IdentityStep.None ? BusParty.Rmtab : BusParty.Executor, node);

    /// <summary>The value of <c>Quorate:BusNodes</c>. It selects the queue type, so it is set from the start if brokers may join.</summary>
    public static string OtherBrokers(ClusterRecord cluster, string node) => cluster.Broker is not null || cluster.ServersWanted == 1
        ? cluster.BrokerNodes ?? ""
        : string.Join(',', cluster.Servers.Except([Nearest(cluster, node)]).DefaultIfEmpty(node).Select(host => $"{host}:{Ports.Amqp}"));

    /// <summary>A URL for each broker, that of <paramref name="node"/> first.</summary>
    public static string[] ClientUrls(ClusterRecord cluster, BusParty party, string node)
    {
        if (cluster.Broker is { } existing && new Uri(existing).UserInfo.Length > 0)
        {
            throw new SetupException("this cluster has only the login given to quorate init; create the client's user in RabbitMQ");
        }

        Uri first = new(Url(cluster, party, node));
        IEnumerable<Uri> others = OtherBrokers(cluster, node).Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Select(broker => new Uri($"amqp://{broker.Trim()}"))
            .Select(broker => new UriBuilder(first) { Host = broker.Host, Port = broker.IsDefaultPort ? first.Port : broker.Port }.Uri);
        // Some AMQP clients read a final slash as a virtual host with an empty name.
        return [.. others.Prepend(first).Select(url => url.AbsoluteUri.TrimEnd('/')).Distinct()];
    }

    public static string VirtualHost(ClusterRecord cluster) =>
        cluster.Broker is { } url && new Uri(url).AbsolutePath is { Length: > 1 } path ? Uri.UnescapeDataString(path[1..]) : "/";

    private static string Nearest(ClusterRecord cluster, string node) => cluster.IsServer(node) ? node : cluster.Servers[0];

    // Users are global in a broker. On an existing one, a prefix unique to this installation keeps an import from replacing any.
    public static BusGrant Grant(ClusterRecord cluster, BusParty party, string node)
    {
        BusGrant grant = BusPermissions.Of(
            party, "", party == BusParty.Executor ? new NodeName(node) : null, isUpgrading: cluster.Identities != IdentityStep.Enforced);
        grant = party == BusParty.Executor && node == cluster.Witness ? BusGrant.Nothing(grant.User) : grant;
        string prefix = Secrets.Derive(cluster.FirstAuthority ?? cluster.Authority, "user prefix")[..PrefixDigits];
        return cluster.Broker is null ? grant : grant with { User = $"quorate-{prefix}.{grant.User}" };
    }

    public static string Password(ClusterRecord cluster, BusParty party, string node) => party switch
    {
        BusParty.Executor => cluster.Get(node).BrokerPassword(),
        BusParty.Rmtab => cluster.RmtabPassword,
        BusParty.Quorum or BusParty.Scheduler => cluster.InternalPassword($"broker {party}"),
        _ => cluster.RequireSecrets().For($"broker {party}"),
    };

    /// <summary>True for the name of a user that Quorate creates in its own broker.</summary>
    public static bool IsGenerated(string? user) => Enum.GetValues<BusParty>().Any(party => user == BusPermissions.NameOf(party, null))
        || IsOfNode(user);

    /// <summary>The members that have a user.</summary>
    public static IEnumerable<string> Nodes(ClusterRecord cluster) =>
        cluster.Members.Select(member => member.Name).Where(name => !cluster.OnlyVotes(name));

    /// <summary>True for the user of a machine that is no node of the cluster.</summary>
    public static bool IsObsolete(ClusterRecord cluster, string user) =>
        IsOfNode(user) && Nodes(cluster).All(node => Grant(cluster, BusParty.Executor, node).User != user);

    private static bool IsOfNode(string? user) =>
        user?.StartsWith($"{BusPermissions.NameOf(BusParty.Executor, null)}.", StringComparison.Ordinal) == true;
}
