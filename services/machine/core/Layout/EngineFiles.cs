using System.Text.Json.Nodes;

namespace Quorate.Machine.Core.Layout;

/// <summary>Generates the configuration of a server's private etcd, Patroni and RabbitMQ instances.</summary>
internal static class EngineFiles
{
    /// <summary>Links to the version that created the data, so that installing a newer PostgreSQL changes nothing.</summary>
    public const string ProgramsLink = "/etc/quorate/postgresql/bin";

    public const string PatroniFile = "/etc/quorate/postgresql/patroni.yaml";
    public const string SocketDirectory = "/run/quorate-postgresql";
    public const string BootstrapFile = "/etc/quorate/etcd/bootstrap";
    public const string BrokerProgram = "/usr/lib/rabbitmq/bin/rabbitmq-server";
    public const string LocalBrokerProgram = "/usr/local/lib/rabbitmq/sbin/rabbitmq-server";
    public const string PatroniWrapper = "/opt/quorate/quorate-patroni";
    public const string BrokerAdvancedFile = $"{RabbitDirectory}/advanced.config";
    public const string DistributionFile = $"{RabbitDirectory}/distribution.config";

    /// <summary>Changes with the one setting in <see cref="PatroniFile"/> that needs a restart.</summary>
    public const string DatabaseAddressFile = "/etc/quorate/postgresql/address";

    /// <summary>If it lists the servers, quorate-patroni takes from etcd nothing that could run a program or redirect a login.</summary>
    public const string MembersFile = "/etc/quorate/postgresql/members.json";

    /// <summary>The dynamic configuration from before that. Its settings are an operator's, and stay in effect.</summary>
    public const string EarlierSettingsFile = "/etc/quorate/postgresql/earlier.json";

    /// <summary>Patroni's copy of its dynamic configuration.</summary>
    public const string DynamicFile = "/var/lib/quorate-postgresql/data/patroni.dynamic.json";

    private const string Authority = MachinePaths.AuthorityFile;
    private const string EtcdCertificate = "/etc/quorate/etcd/server.pem";
    private const string PostgresCertificate = "/etc/quorate/postgresql/server.pem";
    private const string RabbitDirectory = "/etc/quorate/rabbitmq";
    private const string RabbitCertificate = $"{RabbitDirectory}/server.pem";
    private const string LogFilterFile = $"{RabbitDirectory}/log-filter.erl";

    /// <summary>The log level cannot separate the refusals of clients from the schedulers' probes for dead-letter queues.</summary>
    private const string LogFilter = """
        % Of the channel errors, drops those about a missing or exclusive queue, which the schedulers cause routinely.
        logger:add_primary_filter(quorate, {fun
            (#{level := error, meta := #{domain := [rabbitmq, channel]}, msg := {Format, Values}}, Routine) when is_list(Format) ->
                case re:run(io_lib:format(Format, Values), Routine, [unicode]) of nomatch -> ignore; _ -> stop end;
            (_, _) -> ignore
        end, "queue.declare caused a channel exception (not_found|resource_locked)"}).

        """;

    private static readonly string LocalEtcd = $",https://127.0.0.1:{Ports.Etcd}";

    public static GeneratedFile EtcdMember(ClusterRecord cluster, MachineState machine, EngineSettings settings) =>
        new("/etc/quorate/etcd/environment", Etcd(cluster, machine, settings));

    /// <summary>Only init may create a database. A server that lost its data must copy it from the primary.</summary>
    public static GeneratedFile Database(ClusterRecord cluster, MachineState machine, Func<string, string> read, EngineSettings settings) =>
        new(
            PatroniFile,
            Patroni(cluster, machine, EngineAccounts.IsGranted(read))
                + (cluster.Get(machine.Node).Sponsor is null && !machine.IsComplete ? Bootstrap(settings) : ""),
            EngineAccounts.UserOf(EngineUnit.Database, read));

    public static GeneratedFile[] BesideDatabase(ClusterRecord cluster, MachineState machine, Func<string, string> read) =>
    [
        // It always exists, because Patroni could not read a new file until its owner is set.
        new(
            EarlierSettingsFile,
            cluster.DistrustsEtcd()
                ? new[] { read(EarlierSettingsFile), read(DynamicFile) }.FirstOrDefault(text => text is ['{', .., '}'], "{}") : "\n",
            EngineAccounts.UserOf(EngineUnit.Database, read)),
        new(DatabaseAddressFile, $"{machine.Listener(Ports.Postgres)}\n"),
        new(MembersFile, new JsonObject(
            from server in cluster.DistrustsEtcd() ? cluster.Servers : []
            select KeyValuePair.Create<string, JsonNode?>(server, new JsonObject
            {
                ["conn_url"] = $"postgres://{server}:{Ports.Postgres}/postgres",
                ["api_url"] = $"https://{server}:{Ports.Patroni}/patroni",
            })).ToJsonString() + "\n"),
    ];

    public static GeneratedFile[] Broker(ClusterRecord cluster, MachineState machine, string user, EngineSettings settings)
    {
        int port = cluster.HasIndependentBrokers ? Ports.AmqpDirect : Ports.Amqp;
        string listener = (cluster.IsPair ? "127.0.0.1" : machine.Address) is { } address ? $"{address}:{port}" : $"{port}";
        string cookie = machine.BrokerFormation == 0 ? "erlang cookie" : $"erlang cookie {machine.BrokerFormation}";
        const string Tls = $$"""{cacertfile, "{{Authority}}"}, {certfile, "{{RabbitCertificate}}"}, {verify, verify_peer}""";
        string refused =
            string.Join(", ", CertificateHolders.All.Except([CertificateHolders.Broker]).Select(name => $"{{dns_id, \"{name}\"}}"));
        return
        [
            .. MachineLayout.When(cluster.IsIpv6, new GeneratedFile($"{RabbitDirectory}/inetrc", "{inet6, true}.\n")),
            new($"{RabbitDirectory}/.erlang.cookie", cluster.RequireSecrets().Identity(cookie), user),
            new(LogFilterFile, LogFilter, user),
            new($"{RabbitDirectory}/environment",
                RabbitEnvironment(machine.Node, cluster.IsIpv6) + Line("ERL_EPMD_ADDRESS=", machine.Address)),
            new(DistributionFile, $$"""
                [{server, [{{Tls}}, {fail_if_no_peer_cert, true},
                  {verify_fun, {fun
                    (_, {bad_cert, _} = Reason, _) -> {fail, Reason};
                    (_, {extension, _}, Refused) -> {unknown, Refused};
                    (_, valid, Refused) -> {valid, Refused};
                    (Certificate, valid_peer, Refused) ->
                      case public_key:pkix_verify_hostname(Certificate, Refused) of
                        true -> {fail, not_a_broker};
                        false -> {valid, Refused}
                      end
                  end, [{{refused}}]} }]},
                 {client, [{{Tls}}]}].

                """),
            new($"{RabbitDirectory}/rabbitmq.conf", $"""
                {MachineFiles.Notice}
                listeners.tcp = none
                listeners.ssl.default = {listener}
                ssl_options.cacertfile = {Authority}
                ssl_options.certfile = {RabbitCertificate}
                ssl_options.keyfile = {RabbitCertificate}
                ssl_options.verify = verify_none
                cluster_partition_handling = pause_minority
                {(cluster.HasIndependentBrokers ? EngineSettings.LoneBrokerTick : settings.BrokerTick)}
                # A disk alarm would block the publishers on every broker. quorate-repair reports the disk, and stops only this broker.
                disk_free_limit.absolute = 0
                max_message_size = 33554432
                {EngineSettings.RaftLimit}
                log.channel.level = error
                log.connection.level = error
                log.file = false
                log.console = true
                log.console.level = warning
                log.console.use_colors = off
                log.console.formatter.single_line = on

                """ + Line("distribution.listener.interface = ", machine.Address)),
        ];
    }

    /// <summary>Nothing if the file is an operator's: 0.2.0 named it, but did not write it.</summary>
    public static GeneratedFile[] BrokerAdvanced(string existing, EngineSettings settings) =>
        existing.Length == 0 || existing.StartsWith(EngineSettings.AdvancedNotice, StringComparison.Ordinal)
            ? [new(BrokerAdvancedFile, settings.BrokerAdvanced)] : [];

    public static string PeerUrl(string node) => $"https://{node}:{Ports.EtcdPeer}";

    public static string BrokerName(string node) => $"quorate@{node}";

    private static string Line(string start, string? value) => value is null ? "" : $"{start}{value}\n";

    private static string Bootstrap(EngineSettings settings) => $$"""
        bootstrap:
          dcs: {{PatroniSettings.Initial(settings).ToJsonString()}}
          initdb: [{encoding: UTF8}, {locale: C}, data-checksums]

        """;

    private static string RabbitEnvironment(string node, bool isIpv6)
    {
        string distribution = $"-proto_dist {(isIpv6 ? "inet6" : "inet")}_tls -ssl_dist_optfile {DistributionFile}";
        // By default, Erlang has a scheduler for each core and tables for a million processes.
        // Without +stbt u, RabbitMQ binds its only scheduler thread to the first core, however busy that is.
        const string SmallRuntime = "+S 1:1 +stbt u +SDcpu 1:1 +P 65536 +Q 8192 +MMmcs 0";
        return $"""
            {MachineFiles.Notice}
            HOME={RabbitDirectory}
            LC_ALL=C.UTF-8
            ERL_EPMD_PORT={Ports.Epmd}
            RABBITMQ_NODENAME={BrokerName(node)}
            RABBITMQ_USE_LONGNAME={(node.Contains('.') ? "true" : "false")}
            RABBITMQ_DIST_PORT={Ports.Erlang}
            RABBITMQ_CONF_ENV_FILE={RabbitDirectory}/rabbitmq-env.conf
            RABBITMQ_CONFIG_FILE={RabbitDirectory}/rabbitmq.conf
            RABBITMQ_CONFIG_FILES={RabbitDirectory}/conf.d
            RABBITMQ_ADVANCED_CONFIG_FILE={BrokerAdvancedFile}
            RABBITMQ_ENABLED_PLUGINS_FILE=/var/lib/quorate-rabbitmq/enabled_plugins
            RABBITMQ_MNESIA_BASE=/var/lib/quorate-rabbitmq/data
            RABBITMQ_LOG_BASE=/var/lib/quorate-rabbitmq/log
            RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="{distribution} -kernel net_setuptime 2 {SmallRuntime} -run file eval {LogFilterFile}"
            RABBITMQ_SERVER_START_ARGS="{EngineSettings.RaftLimitArguments}"
            RABBITMQ_CTL_ERL_ARGS="{distribution} {EngineSettings.ToolArguments} +S 1 +sbwt none +sbwtdcpu none +sbwtdio none"

            """ + Line("ERL_INETRC=", isIpv6 ? $"{RabbitDirectory}/inetrc" : null);
    }

    private static string Etcd(ClusterRecord cluster, MachineState machine, EngineSettings settings) => $"""
        {MachineFiles.Notice}
        ETCD_NAME={machine.Node}
        ETCD_DATA_DIR=/var/lib/quorate-etcd
        ETCD_INITIAL_CLUSTER_TOKEN={cluster.Secrets?.Identity("etcd cluster id") ?? "unused-by-a-joining-member"}
        ETCD_LISTEN_CLIENT_URLS=https://{machine.Listener(Ports.Etcd)}{(machine.Address is null ? "" : LocalEtcd)}
        ETCD_ADVERTISE_CLIENT_URLS=https://{machine.Node}:{Ports.Etcd}
        ETCD_LISTEN_PEER_URLS=https://{machine.Listener(Ports.EtcdPeer)}
        ETCD_INITIAL_ADVERTISE_PEER_URLS={PeerUrl(machine.Node)}
        ETCD_CLIENT_CERT_AUTH=true
        ETCD_TRUSTED_CA_FILE={CertificateHolders.EtcdClients.File}
        ETCD_CERT_FILE={EtcdCertificate}
        ETCD_KEY_FILE={EtcdCertificate}
        ETCD_PEER_CLIENT_CERT_AUTH=true
        ETCD_PEER_TRUSTED_CA_FILE={CertificateHolders.EtcdPeers.File}
        ETCD_PEER_CERT_FILE={EtcdCertificate}
        ETCD_PEER_KEY_FILE={EtcdCertificate}
        # A member may connect from any of its addresses.
        ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION=true
        # Patroni rewrites its keys every second, and nothing reads their history.
        ETCD_AUTO_COMPACTION_RETENTION=2m
        # Changes are durable in the log, so the database file need not follow at once.
        ETCD_BACKEND_BATCH_INTERVAL=10s
        # By default, the heap grows to twice what is in use.
        GOGC=25
        # With more, each heartbeat wakes several threads.
        GOMAXPROCS=1
        {settings.Etcd}
        # At lower levels, etcd logs every few seconds that a member is down. quorate-repair reports that once.
        ETCD_LOGGER=zap
        ETCD_LOG_LEVEL=error

        """;

    private static string Patroni(ClusterRecord cluster, MachineState machine, bool isGranted)
    {
        string node = machine.Node;
        const string Verified = $"sslmode: verify-full, sslrootcert: {Authority}";
        return $$"""
            {{MachineFiles.Notice}}
            scope: quorate
            name: "{{node}}"
            log: {level: WARNING, traceback_level: DEBUG, loggers: {urllib3: ERROR} }
            watchdog: {mode: "off"}
            restapi:
              listen: "{{machine.Listener(Ports.Patroni)}}"
              connect_address: "{{node}}:{{Ports.Patroni}}"
              cafile: {{CertificateHolders.PatroniClients.File}}
              certfile: {{PostgresCertificate}}
              verify_client: optional
            ctl: {cacert: {{Authority}}, certfile: {{PostgresCertificate}}}
            etcd3:
              protocol: https
              # Only the local member, so that no request waits for a lost machine.
              hosts: "{{new MachineLayout(cluster, node).EtcdOfPatroni}}"
              use_proxies: true
              cacert: {{Authority}}
              cert: {{PostgresCertificate}}
              key: {{PostgresCertificate}}
            postgresql:
              listen: "{{(machine.Address is null ? "" : "127.0.0.1,")}}{{machine.Listener(Ports.Postgres)}}"
              connect_address: "{{node}}:{{Ports.Postgres}}"
              use_unix_socket: true
              use_unix_socket_repl: true
              data_dir: /var/lib/quorate-postgresql/data
              bin_dir: {{ProgramsLink}}
              pgpass: /var/lib/quorate-postgresql/pgpass
              basebackup: {checkpoint: fast}
              authentication:
                superuser: {username: postgres, password: "{{DatabaseAccess.Password(cluster, "postgres")}}", {{Verified}}}
                replication: {username: replicator, password: "{{DatabaseAccess.Password(cluster, "replicator")}}", {{Verified}}}
              parameters:
                unix_socket_directories: {{SocketDirectory}}
                log_checkpoints: "off"
                log_min_error_statement: panic
                ssl: "on"
                ssl_cert_file: {{PostgresCertificate}}
                ssl_key_file: {{PostgresCertificate}}
              pg_ident: [owner root postgres, owner {{EngineUnit.Database.Name}} postgres{{(isGranted ? ", owner postgres postgres" : "")}}]
              pg_hba:
                - local all postgres peer map=owner
                - local replication replicator scram-sha-256
                - hostssl all all all scram-sha-256
                - hostssl replication replicator all scram-sha-256

            """;
    }
}
