using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Agents;

namespace Quorate.Tests.Integration.Daemons;

/// <summary>Oracle's tools are replaced by oracle.sh.</summary>
[Trait("Level", "2")]
public sealed class When_Oracle_agents_run
{
    private const string Common = "name='SHOP' user='nobody' home='/srv' tns_admin='/srv/tns'";
    private const string Install =
        "chown nobody /srv; for tool in sqlplus lsnrctl emctl; do install -D $SCRIPTS/oracle.sh /srv/bin/$tool; done";

    [DaemonTheory]
    [InlineData("orainstance listeners='L'", "", "SHOP startup|lsnrctl start L|SHOP shutdown immediate|lsnrctl stop L")]
    [InlineData("oralistener", "", "lsnrctl start SHOP|lsnrctl stop SHOP")]
    [InlineData("oradg", "PRIMARY", "SHOP startup mount|SHOP alter database open;|SHOP shutdown immediate")]
    [InlineData("oradg", "PHYSICAL STANDBY", "SHOP startup mount|SHOP shutdown immediate")]
    [InlineData("oracledb listener_name='L' type='11g'", "",
        "SHOP startup|lsnrctl start L|emctl start dbconsole|emctl stop dbconsole|SHOP shutdown immediate|lsnrctl stop L")]
    public async Task The_tools_run_in_order_as_the_owner(string element, string role, string calls)
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync($"{Install}; echo {role} >/srv/role");
        node.Configure($"<service name='s'><{element} {Common}/></service>");

        await node.ExpectAsync(NodeAction.Start, "s", isRunning: true);
        await node.ExpectAsync(NodeAction.Probe, "s", isRunning: true);
        await node.ExpectAsync(NodeAction.Stop, "s", isRunning: false);

        Assert.Equal(calls, await node.ShellAsync("paste -sd'|' /srv/calls"));
        Assert.Equal("nobody /srv/tns", await node.ShellAsync("cat /srv/environment"));
    }

    [DebianAgentsFact]
    public async Task An_urgent_stop_aborts_the_instance_and_spares_a_container_with_the_same_SID()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync(Install);
        string other = await node.ShellAsync(
            "unshare --pid --fork bash -c 'exec -a ora_pmon_SHOP sleep 300' &>/dev/null & until pgrep -f ^ora_; do :; done");
        node.Configure($"<service name='s'><orainstance {Common}/></service>");
        await node.ExpectAgentAsync(0, "orainstance:SHOP", "start");

        node.Variables.Add("OCF_QUORATE_URGENT=1");
        await node.ExpectAgentAsync(0, "orainstance:SHOP", "stop");

        Assert.Equal("SHOP startup|SHOP shutdown abort", await node.ShellAsync("paste -sd'|' /srv/calls"));
        Assert.Equal(other, await node.ShellAsync("pgrep -f ^ora_"));
    }

    [DebianAgentsFact]
    public async Task A_database_started_without_a_listener_is_healthy_and_its_stop_spares_a_similar_SID()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync($"""
            {Install}
            for sid in SHOP MY_SHOP; do printf '\nstartup\n' | ORACLE_HOME=/srv ORACLE_SID=$sid runuser -u nobody /srv/bin/sqlplus; done
            """);
        node.Configure($"<service name='s'><oracledb {Common}/></service>");

        await node.ExpectAgentAsync(0, "oracledb:SHOP", "monitor", depth: 10);
        await node.ExpectAgentAsync(0, "oracledb:SHOP", "stop");

        Assert.Equal("ora_pmon_MY_SHOP", await node.ShellAsync("pgrep -af ^ora_ | cut -d' ' -f2"));
    }
}
