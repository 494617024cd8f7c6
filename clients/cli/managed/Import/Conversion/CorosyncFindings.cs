using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Reports the settings of <c>corosync.conf</c> that the conversion has not read.</summary>
internal static class CorosyncFindings
{
    public const string Source = "corosync.conf";

    /// <summary>The beginnings of the names that tune Corosync's own protocol and processes.</summary>
    private static readonly string[] Tuning =
    [
        "logging.", "system.", "qb.", "uidgid.", "aisexec.", "amf.", "service.", "compatibility", "quorum.device.net.",
        "quorum.device.timeout", "quorum.device.sync_timeout", "quorum.last_man_standing_window", "quorum.auto_tie_breaker_node",
        .. ((string[])
        [
            "transport", "crypto_", "secauth", "key", "knet_", "interface.", "ip_version", "ip_dscp", "link_mode", "rrp_", "netmtu",
            "token_", "consensus", "join", "send_join", "hold", "merge", "downcheck", "fail_recv_const", "seqno_unchanged_const",
            "max_", "window_size", "miss_count_const", "heartbeat_failures_allowed", "threads", "vsftype", "clear_node_high_bit",
            "block_unlisted_ips", "cancel_token_hold_on_retransmit",
        ]).Select(name => $"totem.{name}"),
    ];

    /// <summary>These have one possible value, or repeat what the CIB says.</summary>
    private static readonly string[] WithoutEffect =
    [
        "totem.version", "totem.config_version", "totem.cluster_name", "totem.cluster_uuid", "quorum.provider", "quorum.device.model",
        "nodelist.node.nodeid", "nodelist.node.ring0_addr",
    ];

    public static void Report(CorosyncFile? corosync, ImportReport report)
    {
        ILookup<bool, string> tunes = (corosync?.Unread ?? []).Except(WithoutEffect)
            .ToLookup(path => Tuning.Any(prefix => path.StartsWith(prefix, StringComparison.Ordinal)));
        foreach (string path in tunes[false])
        {
            report.Differs(Source, $"{path} is not converted");
        }

        if (tunes.Contains(true))
        {
            report.Note(Source, $"these tune Corosync itself, and are not used: {string.Join(", ", tunes[true])}");
        }
    }
}
