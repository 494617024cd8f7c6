using System.Collections.Immutable;

namespace Quorate.Model.Configuration;

/// <summary>Every name that <c>cluster.conf</c> may use, except for the resource types, which the rule files define.</summary>
/// <remarks>An attribute that a reader uses must be listed here and in <c>docs/cluster-conf.md</c>.</remarks>
public static class ClusterSchema
{
    private const string NoCorosync = "Quorate does not use corosync or cman; nodes connect to the message bus and the quorum service";
    private const string Logging = "each Quorate process takes its log level from the setting Logging:LogLevel:Default";
    private const string OtherDaemon = "it configures a daemon that is not part of Quorate";
    private const string EventScripts = "event scripts are not run; use <dependencies> for placement, and for notifications use alerts "
        + "(a webhook or script, docs/monitoring.md) or the events on the message bus (docs/automation.md)";

    /// <summary>The attributes that any resource in a service may have.</summary>
    public static ImmutableArray<string> TreeAttributes { get; } =
    [
        "__independent_subtree", "__max_restarts", "__restart_expire_time", "__max_failures", "__failure_expire_time",
        "__enforce_timeouts", "__trust_stop", SecretText.Mark,
    ];

    /// <summary>The override of an action, below a resource.</summary>
    public static ElementSchema Action { get; } = Element("action", "name depth timeout interval role");

    /// <summary>The <c>rm</c> element. Children that are not listed are services.</summary>
    public static ElementSchema ResourceManager { get; } = Open(Element(
            "rm",
            "disabled status_poll_interval",
            Element(
                "failoverdomains",
                "",
                Element("failoverdomain", "name ordered restricted nofailback failback_delay",
                    Element("failoverdomainnode", "name priority"))),
            Open(Element("resources", "")),
            Open(Element("resource-defaults", "")),
            Open(Element("dependencies", "", Open(Element("dependency", "name", Element("target", "name require colocate"))))),
            Unused("events", EventScripts)))
        .Ignoring("log_level log_facility", Logging)
        .Ignoring("central_processing", "placement is always central, and depend_mode, priority and exclusive priorities always apply")
        .Ignoring("transition_throttling", "the scheduler processes events as they arrive")
        .Ignoring("status_child_max statusmax", "cluster.conf does not limit concurrent status checks or queries");

    /// <summary>The root element.</summary>
    public static ElementSchema Cluster { get; } = Element(
            "cluster",
            "name config_version",
            Nodes(),
            Cman(),
            Totem(),
            QuorumDisk(),
            FenceDaemon(),
            Element("fencedevices", "", Element("fencedevice", "name agent action option") with { HasAgentOptions = true }),
            ResourceManager,
            Unused("logging", Logging),
            Unused("uidgid", NoCorosync),
            Unused("fence_xvmd", OtherDaemon),
            Unused("dlm", OtherDaemon),
            Unused("gfs_controld", OtherDaemon),
            Unused("group", OtherDaemon),
            Unused("clvmd", OtherDaemon))
        .Ignoring("alias", "the cluster is always shown by its name");

    private static ElementSchema Nodes()
    {
        ElementSchema device = Element("device", "name action option") with { HasAgentOptions = true };
        ElementSchema node = Element(
            "clusternode",
            "name nodeid votes on_lease_loss capacity",
            Element("fence", "", Element("method", "name", device)),
            Element("unfence", "", device),
            Unused("altname", NoCorosync),
            Unused("multicast", NoCorosync));
        return Element("clusternodes", "", node.Ignoring("weight", OtherDaemon));
    }

    private static ElementSchema Cman() =>
        Element("cman", "two_node expected_votes", Unused("multicast", NoCorosync), Unused("altmulticast", NoCorosync))
            .Ignoring("transport broadcast port keyfile cluster_id hash_cluster_id nodename upgrading disallowed", NoCorosync)
            .Ignoring("quorum_dev_poll shutdown_timeout ccsd_poll debug_mask disable_openais", NoCorosync);

    private static ElementSchema Totem() => Element("totem", "token", Unused("interface", NoCorosync))
        .Ignoring(
            "consensus join token_retransmits_before_loss_const fail_recv_const seqno_unchanged_const miss_count_const",
            "failure detection depends on token alone; see quorate timing")
        .Ignoring("netmtu window_size max_messages rrp_mode rrp_problem_count_threshold secauth keyfile", NoCorosync);

    private static ElementSchema QuorumDisk() =>
        Element("quorumd", "label device votes min_score interval tko", Element("heuristic", "program score interval tko"))
            .Ignoring("cman_label master_wins", "the cluster database is the tie-breaker, and no disk is used")
            .Ignoring(
                "status_file scheduler priority reboot tko_up upgrade_wait use_uptime stop_cman paranoid allow_kill max_error_cycles "
                + "io_timeout",
                "qdiskd is not run")
            .Ignoring("log_level log_facility", Logging);

    private static ElementSchema FenceDaemon() => Element("fence_daemon", "post_fail_delay post_join_delay ride_through")
        .Ignoring("clean_start skip_undefined", "a node that may still run services is always fenced before they are recovered")
        .Ignoring("override_path override_time", "confirm manual fencing with quorate fence ack");

    private static ElementSchema Element(string name, string attributes, params ImmutableArray<ElementSchema> children) =>
        new(name, [.. attributes.Split(' ', StringSplitOptions.RemoveEmptyEntries)]) { Children = children };

    private static ElementSchema Open(ElementSchema element) => element with { HasOwnChildCheck = true };

    private static ElementSchema Unused(string name, string reason) => new(name, []) { NoEffect = reason };
}
