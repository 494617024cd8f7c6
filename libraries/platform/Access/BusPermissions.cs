using Quorate.Contracts;

namespace Quorate.Hosting.Access;

/// <summary>The permissions at the broker that follow from <see cref="BusTraffic"/>: what each user needs, and nothing else.</summary>
/// <remarks>
/// MassTransit declares an exchange before it publishes or subscribes to it, which needs the permission to configure. That also permits
/// deleting it, so operators and observers have it for their requests, but not for events (docs/decisions/0053). A node's user has
/// it only for names of its own.
/// </remarks>
public static class BusPermissions
{
    /// <summary>
    /// No such exchange exists. The daemons may configure it as long as the broker admits nodes of 0.5.0, which set no <c>user_id</c>.
    /// </summary>
    internal const string UpgradeMark = "probe.upgrade";

    /// <summary>The exchange without a name, as the broker calls it in permissions: it leads to every queue.</summary>
    private const string DefaultExchange = @"amq\.default";

    /// <summary>Queues whose names the broker makes.</summary>
    private const string UnnamedQueues = @"amq\.gen.+";

    /// <summary>The default response queue of a MassTransit bus, and its exchange: HOST_PROCESS_bus_ID.</summary>
    private const string ResponseQueues = "[A-Za-z0-9]*_[A-Za-z0-9]*_bus_[a-z0-9]{26}";

    /// <summary>Where each program hears its own <c>BusPing</c>.</summary>
    private const string Probes = @"probe\..+";

    private const string ProbesWithoutMark = @"probe\.(?!upgrade$).+";

    /// <summary>Where a process of 0.5.0 tells that a handler failed; nobody of ours listens.</summary>
    private const string Faults = "MassTransit:(Receive)?Fault.*";

    private const string Executors = @"executor\..+";

    private const string Clones = @"executor\..+-clones";
    private const string AnyRmtab = @"rmtab\..+";

    /// <summary>What the scheduler shows of what is parked, and puts back.</summary>
    private const string Parked = @"(quorum|executor|rmtab)\..+_(error|skipped|dead)";

    /// <summary>Where answers to questions go.</summary>
    private const string Askers = @"(operator|observer|responder)\..+";

    /// <summary>The users of a cluster with what each may do.</summary>
    /// <param name="prefix"><c>Quorate:BusPrefix</c>.</param>
    /// <param name="nodes">Each gets a user <c>executor.NODE</c> that can be no other node; empty makes one user <c>executor</c> for all.</param>
    /// <param name="isUpgrading">A process of 0.5.0 may still run.</param>
    public static IReadOnlyList<BusGrant> Of(string prefix, IReadOnlyList<NodeName> nodes, bool isUpgrading = false) =>
    [
        .. Enum.GetValues<BusParty>().Where(static party => party != BusParty.Executor)
            .Select(party => Of(party, prefix, null, isUpgrading)),
        .. nodes.Count == 0
            ? [Of(BusParty.Executor, prefix, null, isUpgrading)]
            : nodes.Select(node => Of(BusParty.Executor, prefix, node, isUpgrading)).DistinctBy(static permission => permission.User),
    ];

    /// <summary>What one party may do.</summary>
    /// <param name="party">Which.</param>
    /// <param name="prefix"><c>Quorate:BusPrefix</c>.</param>
    /// <param name="node">Of an executor: its node, or null for any.</param>
    /// <param name="isUpgrading">A process of 0.5.0 may still run.</param>
    public static BusGrant Of(BusParty party, string prefix, NodeName? node, bool isUpgrading = false)
    {
        if (party == BusParty.Executor)
        {
            return OfNode(prefix, node, isUpgrading);
        }
        if (party == BusParty.Rmtab && !isUpgrading)
        {
            return BusGrant.Nothing(NameOf(party, null));
        }
        bool isPerson = BusTraffic.People.Contains(party);
        string own = Own(party, node);
        string[] published = [.. BusTraffic.Routes.Where(route => !route.IsSent && route.Senders.Contains(party)).Select(static route => route.Message)];
        string[] heard = [.. BusTraffic.Routes.Where(route => !(isPerson && route.IsSent) && route.Receivers.Contains(party)).Select(static route => route.Message)];
        if (isPerson)
        {
            string[] temporary = [UnnamedQueues, ResponseQueues];
            string requests = Pattern(prefix, [own, .. published], temporary);
            (string declared, string written) = party != BusParty.Responder ? (requests, requests) : (
                Pattern(prefix, [own], temporary),
                Pattern(prefix, [own, .. published, Literal(QueueNames.SchedulerResponders)], temporary));
            return new BusGrant(NameOf(party, node), declared, written, Pattern(prefix, [own, .. heard], temporary));
        }
        string[] mine = isUpgrading ? [own, Probes, Faults] : [own, ProbesWithoutMark];
        string[] sentTo = party switch
        {
            BusParty.Rmtab => [Executors],
            BusParty.Quorum or BusParty.Scheduler => [Executors, Askers],
            _ => [],
        };
        // Responses go through the default exchange. MassTransit sends a fault to the exchange of the response queue.
        bool responds = party is BusParty.Quorum or BusParty.Scheduler;
        return new BusGrant(
            NameOf(party, node),
            Pattern(prefix, [.. mine, .. published, .. heard.Except(published), .. sentTo], responds ? [ResponseQueues] : []),
            Pattern(prefix, [.. mine, .. published, .. sentTo], responds ? [DefaultExchange, ResponseQueues] : []),
            Pattern(prefix, [.. mine, .. heard, .. party == BusParty.Scheduler ? [Parked] : Array.Empty<string>()], []));
    }

    /// <summary>The user's name: the party's, and of an executor its node's.</summary>
    public static string NameOf(BusParty party, NodeName? node) => party.ToString().ToLowerInvariant() + (node is { } one ? $".{Plain(one)}" : "");

    /// <summary>A node's name as its queue has it.</summary>
    internal static string Plain(NodeName node) => QueueNames.Executor(node, new Incarnation(""))["executor.".Length..^1];

    /// <summary>The user of a node's executor and rmtab service, or with null, that of all nodes.</summary>
    private static BusGrant OfNode(string prefix, NodeName? node, bool isUpgrading)
    {
        BusParty[] parties = [BusParty.Executor, BusParty.Rmtab];
        string[] published =
            [.. BusTraffic.Routes.Where(route => route is { IsSent: false, IsFromNodes: true }).Select(route => route.Message)];
        string[] heard = [.. BusTraffic.Routes.Where(route => route.Receivers.Overlaps(parties)).Select(route => route.Message)];
        string? name = node is { } one ? Literal(Plain(one)) : null;
        string[] mine =
        [
            Own(BusParty.Executor, node), name is null ? AnyRmtab : $@"rmtab\.{name}(\.[0-9a-f]{{32}})?(_error|_skipped)?",
            .. isUpgrading ? [Probes, Faults] : new[] { name is null ? ProbesWithoutMark : $@"probe\.{name}\.[^.]+" },
        ];
        string[] declared = isUpgrading || node is null ? [.. published.Union(heard)] : [];
        return new BusGrant(
            NameOf(BusParty.Executor, node),
            Pattern(prefix, [.. mine, .. declared], []),
            Pattern(prefix, [.. mine, .. published, Clones], []),
            Pattern(prefix, [.. mine, .. heard], []));
    }

    private static string Own(BusParty party, NodeName? node) =>
        // No dot in the last part, the incarnation: n1 must not read what is for a node n1.b.
        node is { } one ? $@"executor\.{Literal(Plain(one))}\.[^.]+" : $@"{party.ToString().ToLowerInvariant()}\..+";

    private static string Pattern(string prefix, IReadOnlyList<string> names, IReadOnlyList<string> unprefixed) =>
        $"^({string.Join('|', [$"{Literal(prefix)}({string.Join('|', names)})", .. unprefixed])})$";

    /// <summary>Prefixes and node names hold letters, digits and <c>- _ .</c>, of which only the dot means something.</summary>
    private static string Literal(string text) => text.Replace(".", @"\.", StringComparison.Ordinal);
}
