using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Repair;

namespace Quorate.Tests.Unit.Repair;

public sealed class When_a_server_is_checked
{
    private const string Hosts = "127.0.0.1 localhost\n127.0.1.1\talpha.example.com alpha # not beta\n";
    private const string Beta = "192.0.2.2       STREAM beta.example.com\n192.0.2.2       DGRAM  \n192.0.2.2       RAW    \n";

    private static readonly DateTime Now = new(2030, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    [Fact]
    public void Low_disk_space_names_the_machine_and_the_directory()
    {
        Assert.Equal(
            "The disk of gamma is almost full: 30 MB are free in /var/lib/quorate-etcd",
            MachineChecks.OfDisk("gamma", "/var/lib/quorate-etcd", 30 * EngineUnit.Megabyte)?.Text);
        Assert.Null(MachineChecks.OfDisk("gamma", "/var/lib/quorate-etcd", 600 * EngineUnit.Megabyte));
    }

    [Fact]
    public void A_certificate_is_reported_a_day_after_its_renewal_was_due()
    {
        Assert.Null(MachineChecks.OfCertificate("beta", Now.AddDays(89.5), Now));
        Assert.Equal(
            "The certificate of beta was not renewed, and expires on 2030-03-30", MachineChecks.OfCertificate("beta", Now.AddDays(88),
                Now)?.Text);
    }

    [Fact]
    public void The_other_servers_are_added_to_the_hosts_file_and_the_operators_lines_are_kept()
    {
        string pinned =
            HostsText.Pin(Hosts, [("alpha", "192.0.2.1 STREAM alpha\n"), ("beta", Beta), ("gamma", "127.0.0.1 STREAM gamma\n")]);

        Assert.StartsWith(Hosts, pinned, StringComparison.Ordinal);
        Assert.Equal(["192.0.2.2 beta.example.com beta"], pinned[Hosts.Length..].Split('\n').Where(line => line is [not '#', ..]));
        Assert.Equal(Hosts + "10.0.0.1 later\n", HostsText.Clear(pinned + "10.0.0.1 later\n"));
    }

    [Fact]
    public void An_address_survives_a_dns_outage_and_follows_a_change()
    {
        string pinned = HostsText.Pin(Hosts, [("beta", Beta)]);

        Assert.Equal(pinned, HostsText.Pin(pinned, [("beta", null)]));
        Assert.Equal(pinned.Replace(".2.2", ".2.9"), HostsText.Pin(pinned, [("beta", Beta.Replace(".2.2", ".2.9"))]));
    }

    [Fact]
    public void A_block_that_lost_its_end_takes_none_of_the_following_lines_with_it()
    {
        string damaged = HostsText.Pin(Hosts, [("beta", Beta)]).Replace("# End", "10.0.0.1 mine # ");

        string repaired = HostsText.Pin(damaged, [("gamma", "192.0.2.3 STREAM gamma\n")]);

        Assert.Contains("10.0.0.1 mine", HostsText.Clear(repaired), StringComparison.Ordinal);
    }
}
