namespace Quorate.Tests.Unit.House;

/// <summary>systemd stops units in the reverse order of <c>After=</c>.</summary>
public sealed class When_a_machine_shuts_down
{
    [Theory]
    [InlineData("libvirtd.service libvirt-guests.service virt-guest-shutdown.target systemd-machined.service")]
    [InlineData("virtqemud.service virtproxyd.service virtlogd.service virtlockd.service virtstoraged.service virtnetworkd.service")]
    [InlineData("virtnodedevd.service virtnwfilterd.service virtsecretd.service virtinterfaced.service")]
    [InlineData("docker.service containerd.service podman.service")]
    [InlineData("iscsid.service open-iscsi.service multipathd.service drbd.service blk-availability.service remote-fs.target")]
    [InlineData("dlm.service sanlock.service lvmlockd.service nfs-server.service rpc-statd.service")]
    [InlineData("network-online.target dbus.service quorate-control.target resource-agents-deps.target")]
    public void The_node_hands_its_services_over_before_the_units_that_they_need_stop(string units)
    {
        string[] lines = File.ReadAllLines(Path.Combine(Repository.Root, "deploy/systemd/quorate-node.service"));

        var later = lines.TakeWhile(line => line != "[Service]").Where(line => line.StartsWith("After=", StringComparison.Ordinal))
            .SelectMany(line => line["After=".Length..].Split(' '));

        Assert.Empty(units.Split(' ').Except(later));
    }
}
