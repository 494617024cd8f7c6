using Quorate.Contracts.V1;
using Quorate.Model.Resources;
using Quorate.Tests.Integration.Agents;

namespace Quorate.Tests.Integration.Daemons;

/// <summary>The contract of the daemon types, with Debian's servers.</summary>
[Trait("Run", "long")]
public sealed class When_real_daemons_run
{
    private const string Servers = "apache2|/usr/sbin/apach|mariadbd|mysqld_safe|postgres|named|slapd|[sn]mbd.*|.*rpcd.*|java";
    private const string ListServers = $"pgrep -ax -r D,R,S,T '{Servers}' || true";

    [DaemonTheory]
    [InlineData("apache")]
    [InlineData("mysql")]
    [InlineData("postgres-8")]
    [InlineData("named")]
    [InlineData("openldap")]
    [InlineData("samba")]
    [InlineData("smb")]
    [InlineData("tomcat-5")]
    [InlineData("tomcat-6")]
    [InlineData("tomcat-10")]
    public async Task Two_instances_start_pass_every_check_and_stop_independently(string type)
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        node.Configure($"""
            <service name="one"><ip address="10.77.0.11/24" sleeptime="0"/>{await CreateAsync(node, type, "one")}</service>
            <service name="two"><ip address="10.77.0.12/24" sleeptime="0">{await CreateAsync(node, type, "two")}</ip></service>
            """);

        await node.ExpectAsync(NodeAction.Start, "one", isRunning: true);
        await node.ExpectAsync(NodeAction.Probe, "two", isRunning: false);
        await node.ExpectAsync(NodeAction.Start, "two", isRunning: true);
        Assert.Equal("one", await QueryAsync(node, type, "10.77.0.11"));
        await node.ShellAsync($"! $SCRIPTS/servers.sh query {type} 10.77.0.1");
        foreach (ResourceAction check in ResourceTypeCatalog.BuiltIn.Find(type)!.Actions.Where(action => action.Name == "monitor"))
        {
            await node.ExpectAgentAsync(0, $"{type}:one", "monitor", check.Depth);
            await node.ExpectAgentAsync(0, $"{type}:two", "monitor", check.Depth);
        }

        await node.ExpectAsync(NodeAction.Stop, "one", isRunning: false);
        Assert.Equal("two", await QueryAsync(node, type, "10.77.0.12"));
        Assert.Empty(node.Node.Failures);
        Assert.Equal((0, "", ""), await node.AgentAsync($"{type}:two", "stop"));
        Assert.Empty(await node.ShellAsync(ListServers));
        await node.ExpectAsync(NodeAction.Stop, "two", isRunning: false);
    }

    [DaemonTheory]
    [InlineData("apache", "sed -i 's/^PidFile.*/PidFile \\/run\\/one.pid/; 1i ServerRoot /srv/one' /srv/one/apache2.conf")]
    [InlineData("mysql", "cp -a /srv/one/data/. /var/lib/mysql")]
    [InlineData("openldap", "mkdir /run/slapd")]
    public async Task A_server_started_by_Debians_agent_is_adopted_and_stopped(string type, string preparation)
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        node.Configure($"<service name='one'>{await CreateAsync(node, type, "one")}</service>");
        await node.ShellAsync($"{preparation}; mkdir /run/apache2; sed -i /^Listen/d /srv/one/sites-enabled/* || true");
        await node.ExpectAgentAsync(0, $"{type}:one", "start", isDebians: true);

        await node.ExpectAgentAsync(0, $"{type}:one", "monitor", depth: 10);
        Assert.Equal((0, "", ""), await node.AgentAsync($"{type}:one", "stop"));

        Assert.Empty(await node.ShellAsync(ListServers));
    }

    /// <summary>Debian's agents for these types need Red Hat's layout, so the test uses their command lines.</summary>
    [DaemonTheory]
    [InlineData("named", "named -u bind -c /srv/one/named.conf")]
    [InlineData("postgres-8", """
        install -d -o postgres /run/postgresql; set -- /usr/lib/postgresql/*/bin/pg_ctl
        runuser -u postgres -- $1 -D /srv/one -l /dev/null -o '-c config_file=/srv/one/postgresql.conf' start
        """)]
    public async Task A_server_that_already_runs_with_the_configuration_is_adopted_and_stopped(string type, string start)
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        node.Configure($"<service name='one'>{await CreateAsync(node, type, "one")}</service>");
        await node.ShellAsync(start);

        await node.ExpectAsync(NodeAction.Probe, "one", isRunning: true);
        await node.ExpectAsync(NodeAction.Stop, "one", isRunning: false);

        Assert.Empty(await node.ShellAsync(ListServers));
    }

    [DaemonTheory]
    [InlineData("postgres-8", """
        set -- /usr/lib/postgresql/*/bin/pg_ctl; cd /; runuser -u postgres -- $1 -D /srv/one -l /dev/null restart
        """)]
    [InlineData("named", "pkill -x named; while pgrep -x -r D,R,S named; do sleep 0.1; done; named -u bind -c /srv/one/named.conf")]
    public async Task A_server_that_was_restarted_by_hand_is_healthy_and_is_stopped(string type, string restart)
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        node.Configure($"<service name='one'>{await CreateAsync(node, type, "one")}</service>");
        await node.ExpectAgentAsync(0, $"{type}:one", "start");
        await node.ShellAsync(restart);

        await node.ExpectAgentAsync(0, $"{type}:one", "monitor");
        await node.ExpectAgentAsync(0, $"{type}:one", "stop");

        Assert.Empty(await node.ShellAsync(ListServers));
    }

    [DebianAgentsFact]
    public async Task Apache_with_Red_Hat_paths_starts_before_its_address_and_is_reachable_on_it()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await CreateAsync(node, "apache", "one");
        await node.ShellAsync("sed -i /^Listen/d /srv/one/sites-enabled/*; mount --bind /srv/one /etc/apache2; mkdir /srv/www");
        node.Configure("""
            <service name="one"><ip address="10.77.0.11/24" sleeptime="0"/>
              <fs name="www" device="tmpfs" fstype="tmpfs" mountpoint="/srv/www">
                <apache name="httpd" server_root="/etc/httpd" config_file="conf/httpd.conf" shutdown_wait="5"/>
              </fs>
            </service>
            """);

        await node.ExpectAgentAsync(0, "apache:httpd", "start");
        await node.ShellAsync("ip address add 10.77.0.11/24 dev q0");

        Assert.Equal("one", await QueryAsync(node, "apache", "10.77.0.11"));
    }

    private static async Task<string> CreateAsync(DaemonNode node, string type, string name) => $"""
        <{type} name="{name}" {await node.ShellAsync($"$SCRIPTS/servers.sh create {type} {name}")}>
          <action name="status" depth="*" interval="2s"/>
        </{type}>
        """;

    private static Task<string> QueryAsync(DaemonNode node, string type, string address) =>
        node.ShellAsync($"$SCRIPTS/servers.sh query {type} {address}");
}
