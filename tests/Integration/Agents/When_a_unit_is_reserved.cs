using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Agents;

/// <summary>Source: docs/daemons.md.</summary>
[Trait("Level", "2")]
public sealed class When_a_unit_is_reserved : UnitTest
{
    private const string Reserved = "<systemd name='db' unit='sql' reserved='1'/>";

    /// <summary>The unit is named by an alias, and starts its part only because both are enabled.</summary>
    public When_a_unit_is_reserved()
    {
        Systemd.Unit("db.service", Daemon, "[Install]", "WantedBy=multi-user.target", "Alias=sql.service", "Also=db-log.service");
        Systemd.Unit("db-log.service", "PartOf=db.service", Daemon, "[Install]", "WantedBy=db.service");
        Systemd.Unit("db.socket", "[Socket]", $"ListenStream={Node.Root}/db.sock");
        Systemd.Unit("multi-user.target");
    }

    [SystemctlFact]
    public async Task Only_its_owner_can_start_it_until_it_is_removed()
    {
        StopScenario service = await PrepareAsync(Reserved);
        Systemd.Run("enable db");

        NodeInspection inspection = await service.InspectAsync();
        Systemd.Run("start multi-user.target db db-log db.socket");
        Assert.Equal(("", 0), (Systemd.Active("db*"), inspection.Starters?.Count));
        Assert.False(Path.Exists($"{Systemd.Units}/multi-user.target.wants/db.service"));

        await service.SucceedAsync(NodeAction.Start);
        Systemd.Run("restart db");
        await Node.UntilAsync(() => Systemd.Active("db*") == "db-log.service db.service", "both run");
        Assert.Empty(Node.Failures);

        await service.SucceedAsync(NodeAction.Stop);
        Systemd.Run("start db");
        Assert.Empty(Systemd.Active("db*"));

        await StopScenario.Of(Node, "").InspectAsync();
        Systemd.Run("start db");
        Assert.Equal("db-log.service db.service", Systemd.Active("db*"));
        Assert.Empty(Directory.GetDirectories(Systemd.Units, "*.d"));
    }

    [SystemctlFact]
    public async Task A_preview_rejects_another_name_for_the_daemon_an_empty_umbrella_and_a_unit_of_the_machine()
    {
        Systemd.Unit("vpn.service", "[Service]", "Type=oneshot", "RemainAfterExit=yes", "ExecStart=/bin/true", "ExecReload=/bin/true");
        Systemd.Unit("dbus.service", Daemon);
        Systemd.Unit("mail.service", Daemon);
        await PrepareAsync("");
        Systemd.Run("enable db");
        string[] units = ["sql", "db.socket", "db-log", "vpn", "dbus", "mail"];
        string text = $"""
            <cluster name="test" config_version="2"><clusternodes><clusternode name="n1" nodeid="1"/></clusternodes><rm>
            <service name="old"><systemd name="old" unit="db"/></service>
            <service name="web">{string.Concat(units.Select(unit => $"<systemd name='{unit}' unit='{unit}'/>"))}</service></rm></cluster>
            """;
        ResourceCheck[] checks =
            [.. units.Select(unit => new ResourceCheck { Service = new("service:web"), Resource = $"systemd:{unit}" })];

        await Node.SendAsync(new InspectNode { Id = "p", ConfigurationText = text, Resources = checks });
        await Node.UntilAsync(() => Node.Inventories.Any(sent => sent.Inspection?.Id == "p"), "the node responds");

        NodeInspection preview = Node.Inventories.First(sent => sent.Inspection?.Id == "p").Inspection!;
        Assert.Equal(checks[..^1].Select(check => check.Resource).Order(), preview.Problems!.Select(problem => problem.Resource).Order());
    }

    [SystemctlFact]
    public async Task A_preview_and_a_unit_without_the_attribute_change_nothing_and_a_search_stops_the_copy_on_request()
    {
        StopScenario unreserved = await PrepareAsync("<systemd name='db' unit='sql'/>");
        Systemd.Run("enable --now db");
        ServiceName web = new("service:web");
        string text = $"""
            <cluster name="test" config_version="2"><clusternodes><clusternode name="n1" nodeid="1"/></clusternodes>
            <rm><service name="web">{Reserved}</service></rm></cluster>
            """;

        await unreserved.InspectAsync();
        await Node.SendAsync(
            new InspectNode { Id = "p", ConfigurationText = text, Resources = [new() { Service = web, Resource = "systemd:db" }] });
        await Node.UntilAsync(() =>
            Node.Inventories.Any(sent => sent.Inspection is { Id: "p", Strays.Count: 1 }), "the preview has the copy");
        Assert.Equal(("enabled", "", "active"),
            (Systemd.Show("db", "UnitFileState"), Systemd.Show("db", "DropInPaths"), Systemd.Show("db", "ActiveState")));

        SearchedService searched = new() { Service = web, Epoch = 1, StopsUnits = true };
        await Node.SendAsync(
            new InspectNode { Id = "s", Search = new() { ConfigurationDigest = Node.ConfigureCluster(text), Services = [searched] } });
        await Node.UntilAsync(() =>
            Node.Inventories.Any(sent => sent.Findings is [{ Running.Count: 0, Problem: null }]), "the copy is gone");
        Assert.Empty(Systemd.Active("db*"));
    }
}
