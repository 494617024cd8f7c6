using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Agents.Infrastructure;

namespace Quorate.Tests.Integration.Agents;

/// <summary>The guard has a private /etc. Source: docs/doctor.md.</summary>
[Trait("Level", "2")]
public sealed class When_the_system_can_start_a_resource
{
    private const string Setup = """
        mount -t tmpfs none $0; cp -a /etc/alternatives /etc/passwd /etc/ld.so.cache $0; mount --bind $0 /etc; cd /etc
        mount -t tmpfs none /run; mount -t tmpfs none /usr/local/sbin
        mkdir init.d rc3.d cron.d cron.daily network
        printf '%s\n' 'UUID=1 /q/boot/ ext4 defaults' 'UUID=2 /q/safe  ext4 ro,noauto 0 0' '#UUID=2 /q/safe ext4 defaults' \
            'UUID=3 /q/access ext4 noauto,x-systemd.automount' 'UUID=4 /elsewhere ext4 defaults' \
            '/q/a /q/bound/ none bind' '/q/a /q/lazy none bind,noauto,x-systemd.automount' >fstab
        echo '/q/boot *(rw)' >exports
        printf '  address 10.77.0.50/24\n  gateway 10.77.0.5\n' >network/interfaces
        for name in linked cron daily safe; do echo 'exit 3' >init.d/$name; chmod +x init.d/$name; done
        ln -s ../init.d/linked rc3.d/S01linked; ln -s ../init.d/safe rc3.d/K01safe
        printf '@reboot root /etc/init.d/cron start\n@daily root /etc/init.d/safe status\n' >cron.d/jobs
        echo 'systemctl reload-or-restart daily' >cron.daily/job
        printf '#!/bin/sh\ncase $* in *--autostart*) echo auto ;; *) echo shut off ;; esac' >/usr/local/sbin/virsh
        printf '#!/bin/sh\ncase $* in ps*auto*) echo 0 ;; container*) printf "%%064d /auto exited always" 0 ;; esac' >/usr/local/sbin/docker
        chmod +x /usr/local/sbin/*
        """;

    [SandboxFact]
    public async Task An_inspection_names_exactly_the_resources_that_are_affected()
    {
        await using SecludedNode node = new();
        await node.Node.StartAsync();
        await node.InsideAsync("sh", "-ec", Setup, node.MountPoint);

        NodeInspection inspection = await new StopScenario(node.Node, """
            <service name='web'>
              <fs name='boot' device='LABEL=a' mountpoint='/q/boot'><nfsexport name='e'><nfsclient name='all' target='*'/></nfsexport></fs>
              <fs name='safe' device='UUID=2' mountpoint='/q/safe'/><fs name='access' device='UUID=3' mountpoint='/q/access'/>
              <fs name='device' device='UUID=4' mountpoint='/q/device'/><ip address='10.77.0.50/24'/><ip address='10.77.0.5'/>
              <script name='linked' file='linked'/><script name='cron' file='/etc/init.d/cron'/><script name='safe' file='safe'/>
              <script name='daily' file='daily'/>
              <bind-mount name='bound' source='/q/a' mountpoint='/q/bound'/><bind-mount name='lazy' source='/q/a' mountpoint='/q/lazy'/>
              <container name='auto' image='i'/><container name='safe' image='i'/>
            </service>
            <vm name='auto'/><vm name='safe'/>
            """).InspectAsync();

        Assert.Null(inspection.StartersIncomplete);
        Assert.Equal(
            "bind-mount:bound bind-mount:lazy container:auto fs:device ip:10.77.0.50/24 nfsclient:all script:cron script:daily "
                + "script:linked vm:auto",
            string.Join(' ', (inspection.Starters ?? []).Select(starter => starter.Resource).Order(StringComparer.Ordinal)));
        Assert.Contains("/q/boot/ ext4 defaults,noauto", await node.InsideAsync("cat", "/etc/fstab"), StringComparison.Ordinal);
    }
}
