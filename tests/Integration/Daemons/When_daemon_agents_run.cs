using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Agents;

namespace Quorate.Tests.Integration.Daemons;

/// <summary>Apache and PostgreSQL are real here; MySQL is a script.</summary>
[Trait("Level", "2")]
public sealed class When_daemon_agents_run
{
    private const string MySql = """
        cat >/usr/local/sbin/mysqld_safe <<'END'
        #!/bin/sh
        echo "$*" >>/srv/mysql.log
        for a; do case $a in --stubborn) trap '' TERM;; --pid-file=*) echo $$ >${a#*=};; esac; done
        exec sleep 280
        END
        chmod +x /usr/local/sbin/mysqld_safe
        for n in 1 2; do printf '[mysqld]\nuser=nobody\ndatadir=/srv/shared%s\n' $n >/srv/my$n.cnf; done
        """;

    [DebianAgentsFact]
    public async Task Apache_passes_the_deep_check_and_its_workers_are_stopped_after_a_crash()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync("""
            printf '%s\n' 'ServerName localhost' 'PidFile /srv/httpd.pid' 'Listen 127.0.0.1:80' 'ErrorLog /srv/httpd.log' 'User nobody' \
              'Group nogroup' 'LoadModule mpm_prefork_module /usr/lib/apache2/modules/mod_mpm_prefork.so' >/srv/httpd.conf
            """);
        node.Configure("<service name='www'><apache name='www' server_root='/srv' config_file='httpd.conf'/></service>");

        await node.ExpectAsync(NodeAction.Start, "www", isRunning: true);
        await node.ExpectAgentAsync(0, "apache:www", "monitor", depth: 10);
        await node.ShellAsync("p=$(</srv/httpd.pid); until pgrep -P $p; do :; done; kill -KILL $p; while kill -0 $p; do :; done");
        await node.ExpectAgentAsync(1, "apache:www", "monitor");
        await node.ExpectAgentAsync(0, "apache:www", "stop");

        Assert.Empty(await node.ShellAsync("ss -Hlnt"));
    }

    [DebianAgentsFact]
    public async Task Crash_recovery_of_MySQL_does_not_count_toward_startup_wait()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync(MySql + """

            printf '%s\n' '#!/bin/bash' 'while ((SECONDS < 4)); do read -r </etc/passwd; sleep 0.1; done' \
              'file=${*: -1}; echo $$ >${file#*=}; exec sleep 280' >/usr/local/sbin/mysqld
            chmod +x /usr/local/sbin/mysqld; rm /usr/local/sbin/mysqld_safe
            printf '%s\n' '#!/bin/sh' 'exec mysqld "$@"' | install /dev/stdin /usr/local/sbin/mysqld_safe
            """);
        node.Configure("<service name='s'><mysql name='m' config_file='/srv/my1.cnf' startup_wait='1'/></service>");

        await node.ExpectAgentAsync(0, "mysql:m", "start");
    }

    [DebianAgentsFact]
    public async Task Generated_shares_admit_no_guests()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync("ln -s /bin/false /usr/local/sbin/smbd");
        node.Configure("<service name='s'><fs name='f' device='/dev/x' mountpoint='/srv/f'/><smb name='absent'/></service>");

        await node.ExpectAgentAsync(1, "smb:absent", "start");

        Assert.Equal("guest ok = no", await node.ShellAsync("grep -h guest /run/quorate-daemons/*/shares.conf"));
    }

    [DebianAgentsFact]
    public async Task Each_database_has_its_own_pid_file_and_data_directory()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync(MySql);
        node.Configure($"""
            <service name="my1"><mysql name="my1" config_file="/srv/my1.cnf"/></service>
            <service name="my2"><mysql name="my2" config_file="/srv/my2.cnf" listen_address="10.77.0.1"/></service>
            <service name="pg"><postgres-8 name="pg" {await node.ShellAsync("$SCRIPTS/servers.sh create postgres-8 pg")}/></service>
            """);

        await node.ExpectAsync(NodeAction.Start, "my1", isRunning: true);
        await node.ExpectAsync(NodeAction.Start, "my2", isRunning: true);
        await node.ExpectAsync(NodeAction.Start, "pg", isRunning: true);
        await node.ExpectAsync(NodeAction.Stop, "my1", isRunning: false);
        await node.ExpectAsync(NodeAction.Probe, "my2", isRunning: true);

        Assert.Collection(
            (await node.ShellAsync("cat /srv/mysql.log")).Split('\n'),
            first => Assert.Matches("--datadir=/srv/shared1 --pid-file=.*my1", first),
            second => Assert.Matches("--datadir=/srv/shared2 --bind-address=10.77.0.1 --pid-file=.*my2", second));
        Assert.Equal("pg", await node.ShellAsync("$SCRIPTS/servers.sh query postgres-8 127.0.0.1"));
    }

    [DebianAgentsFact]
    public async Task A_server_is_found_without_its_files_and_killed_after_shutdown_wait()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync(MySql);
        node.Configure("""
            <service name="s"><mysql name="a b" config_file="/srv/my1.cnf" shutdown_wait="1" mysqld_options="--stubborn $(id) *"/></service>
            """);
        await node.ExpectAgentAsync(0, "mysql:a b", "start");
        await node.ShellAsync("rm /srv/my1.cnf /usr/local/sbin/mysqld_safe");

        await node.ExpectAgentAsync(0, "mysql:a b", "monitor");
        (int exitCode, _, string errors) = await node.AgentAsync("mysql:a b", "stop");

        Assert.Equal(0, exitCode);
        Assert.Contains("killing it", errors, StringComparison.Ordinal);
        Assert.Empty(await node.ShellAsync("pgrep -fx 'sleep 280' || true"));
        Assert.Contains("--stubborn $(id) *", await node.ShellAsync("cat /srv/mysql.log"), StringComparison.Ordinal);
    }

    [DebianAgentsFact]
    public async Task After_a_lease_loss_a_server_is_killed_without_its_shutdown_wait()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync(MySql);
        node.Configure("""
            <service name="s"><mysql name="m" config_file="/srv/my1.cnf" shutdown_wait="600" mysqld_options="--stubborn"/></service>
            """);
        await node.ExpectAgentAsync(0, "mysql:m", "start");

        node.Variables.Add("OCF_QUORATE_URGENT=1");
        await node.ExpectAgentAsync(0, "mysql:m", "stop");

        Assert.Empty(await node.ShellAsync("pgrep -fx 'sleep 280' || true"));
    }

    [DebianAgentsFact]
    public async Task A_Debian_init_script_whose_unit_is_masked_does_not_count_as_started()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync("""
            mount -t tmpfs none /lib/lsb/init-functions.d; : >/lib/lsb/init-functions.d/40-systemd
            mkdir -p /run/systemd/system; ln -s /dev/null /run/systemd/system/app.service
            echo '#!/bin/sh
            . /lib/lsb/init-functions
            case $1 in start) touch /run/app ;; stop) rm -f /run/app ;; status) test -e /run/app ;; esac' >/srv/app.sh
            chmod +x /srv/app.sh
            """);
        node.Configure("<service name='one'><script name='app' file='/srv/app.sh'/></service>");

        OperationEnded start = await node.OrderAsync(NodeAction.Start, "one");
        await node.ExpectAsync(NodeAction.Stop, "one", isRunning: false);
        await node.ShellAsync("rm /run/systemd/system/app.service");

        Assert.Contains("app.service is masked", start.Detail, StringComparison.Ordinal);
        await node.ExpectAsync(NodeAction.Start, "one", isRunning: true);
    }

    [DebianAgentsFact]
    public async Task Without_software_or_configuration_a_start_fails_and_the_stop_is_verified()
    {
        string[] daemons = ["apache", "mysql", "postgres-8", "named", "openldap", "samba", "tomcat-6"];
        string[] oracle = ["oracledb", "orainstance", "oralistener", "oradg"];
        await using DaemonNode node = await DaemonNode.StartAsync();
        string[] resources =
        [
            .. daemons.Select(type => $"<{type} name='x' config_file='/srv/unmounted/conf'/>"),
            .. oracle.Select(type => $"<{type} name='x' user='absent' home='/srv/unmounted'/>"),
            "<db2 instance='absent'/>", "<SAPInstance InstanceName='ABC_DVEBMGS00_host'/>", "<SAPDatabase SID='ABC' DBTYPE='ORA'/>",
            "<ASEHAagent name='x' sybase_home='/srv/x' server_name='X' login_file='/srv/x/login' interfaces_file='/srv/x/interfaces' "
                + "sybase_ase='A' sybase_ocs='O' sybase_user='absent' shutdown_timeout='0' start_timeout='0' deep_probe_timeout='0'/>",
        ];
        node.Configure(string.Concat(resources.Select((resource, index) => $"<service name='s{index}'>{resource}</service>")));

        for (int index = 0; index < resources.Length; index++)
        {
            await node.ExpectAsync(NodeAction.Probe, $"s{index}", isRunning: false);
            Assert.Equal(OperationOutcome.Failed, (await node.OrderAsync(NodeAction.Start, $"s{index}")).Outcome);
            await node.ExpectAsync(NodeAction.Stop, $"s{index}", isRunning: false);
        }
    }

    [DaemonTheory]
    [InlineData("<db2 instance='root'/>", "db2:root", "db2sysc 0")]
    [InlineData("<SAPDatabase SID='ABC' DBTYPE='ORA'/>", "SAPDatabase:ABC", "ora_pmon_ABC")]
    [InlineData("<SAPInstance InstanceName='ABC_ASCS00_host'/>", "SAPInstance:ABC_ASCS00_host", "ms.sapABC_ASCS00 pf=/profile")]
    public async Task A_database_whose_tools_are_gone_is_not_reported_as_stopped(string resource, string label, string process)
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        node.Configure($"<service name='s'>{resource}</service>");

        await node.ShellAsync($"sleep 300 2>&- | (exec -a '{process}' cat) &>/dev/null & until pgrep -fx '{process}'; do :; done");

        node.Variables.Add("OCF_RESKEY_CRM_meta_interval=0"); // as in the verification of a stop
        await node.ExpectAgentAsync(1, label, "monitor");
    }

    [DebianAgentsFact]
    public async Task The_Sybase_agent_receives_the_login_and_the_limits_that_are_set()
    {
        await using DaemonNode node = await DaemonNode.StartAsync();
        await node.ShellAsync("""
            echo 'normal sa/example' >/srv/login
            printf '#!/bin/sh\nenv | grep -E "_(db_.*|(start|shutdown)_timeout)=" | sort | cut -d_ -f3-' >/srv/agent
            chmod +x /srv/agent; mount --bind /srv/agent /usr/lib/ocf/resource.d/heartbeat/sybaseASE
            """);
        node.Configure("""
            <service name="s"><ASEHAagent name="x" sybase_home="/srv" server_name="X" login_file="/srv/login" interfaces_file="/srv/i"
              sybase_ase="A" sybase_ocs="O" sybase_user="u" shutdown_timeout="0" start_timeout="50" deep_probe_timeout="0"/></service>
            """);

        Assert.Equal((0, "db_passwd=example\ndb_user=sa\nstart_timeout=50\n", ""), await node.AgentAsync("ASEHAagent:x", "start"));
    }
}
