using System.Collections.Immutable;
using Quorate.Cli.Import;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.Import;

/// <summary>The expected nodes are those of crm_simulate 2.1.5, by their first letters. A dash is a service that is stopped.</summary>
public sealed class When_a_common_Pacemaker_cluster_is_imported
{
    private const string Mirror = "alder:master-mirror=10000 birch:master-mirror=10000";
    private const string Ledger = "alder:master-ledger=1001 birch:master-ledger=990 cedar:master-ledger=1000";
    private const string Disks =
        "alder:master-wiki-disk=1 birch:master-wiki-disk=1 alder:master-tracker-disk=1 birch:master-tracker-disk=1";

    /// <summary>The columns are all nodes up, and then for each node its loss and its return.</summary>
    [Theory]
    [InlineData("web-group", "", "shop", "b bb aa")]
    [InlineData("proxy-chain", "", "inner-ip", "c cc cc ac")]
    [InlineData("drbd-nfs", Mirror, "primary:mirror-clone", "a bb aa")]
    [InlineData("drbd-nfs", Mirror, "files", "a bb aa")]
    [InlineData("drbd-nfs", "birch:master-mirror=10000", "files", "b bb -b")]
    [InlineData("address-on-clone", "", "site-ip", "a ca aa aa")]
    [InlineData("address-on-clone", "", "api-ip", "b bb cb bb")]
    [InlineData("address-on-clone", "", "clone:proxy-clone@birch", "b bb -b bb")]
    [InlineData("ping-rule", "alder:pingd=1000 birch:pingd=1000", "mail", "a bb aa")]
    [InlineData("ping-rule", "alder:pingd=0 birch:pingd=1000", "mail", "b bb -b")]
    [InlineData("ping-rule", "alder:pingd=0 birch:pingd=0", "mail", "- -- --")]
    [InlineData("ping-rule", "alder:pingd=0 birch:pingd=0", "reports", "a bb aa")]
    [InlineData("postgres-replicas", Ledger, "ledger-ip", "a cc aa aa")]
    [InlineData("postgres-replicas", "", "ledger-ip", "- -- -- --")]
    [InlineData("drbd-guests", Disks, "wiki", "a ba aa")]
    [InlineData("drbd-guests", Disks, "tracker", "b bb ab")]
    [InlineData("prefer-apart", "", "locks", "a bb aa")]
    [InlineData("prefer-apart", "", "replica", "b ba ab")]
    public void It_is_placed_as_by_Pacemaker(string name, string attributes, string service, string expected)
    {
        ImportedCib cib = ImportedCib.OfCase(name);

        ImmutableDictionary<ServiceName, NodeName> cold = cib.Place("", [], attributes);
        IEnumerable<string> others = cib.Import.Configuration!.Nodes.Select(node => cib.Place(node.Name.Value, cold, attributes))
            .Select(down => NodeOf(down) + NodeOf(cib.Place("", down, attributes)));

        Assert.Equal(expected, string.Join(' ', others.Prepend(NodeOf(cold))));

        string NodeOf(ImmutableDictionary<ServiceName, NodeName> owners) =>
            owners.TryGetValue(ServiceName.Parse(service), out NodeName node) ? node.Value[..1] : "-";
    }

    [Theory]
    [InlineData("web-group", 0)]
    [InlineData("proxy-chain", 1)]
    [InlineData("drbd-nfs", 1)]
    [InlineData("address-on-clone", 1)]
    [InlineData("ping-rule", 0)]
    [InlineData("postgres-replicas", 1)]
    [InlineData("drbd-guests", 1)]
    [InlineData("prefer-apart", 1)]
    public void The_output_is_valid(string name, int exitCode)
    {
        ImportedCib cib = ImportedCib.OfCase(name);

        Assert.Equal(exitCode, cib.ExitCode);
        Assert.All(
            ClusterConfigurationReader.Read(cib.Import.Text, ResourceTypeCatalog.BuiltIn).Diagnostics,
            problem => Assert.Equal(ProblemCode.NoFenceDevice, problem.Code));
    }

    [Fact]
    public void A_group_keeps_its_order_and_its_recovery()
    {
        ImportedCib cib = ImportedCib.OfCase("web-group");

        Assert.Equal(["shop-fs", "shop-ip", "shop-web"], cib.Resources("shop"));
        Assert.Equal(
            "domain=shop recovery=restart-from-failed max_restarts=2 restart_expire_time=600s on_stop_failure=fence",
            ImportedCib.Describe(cib.Find("service", "shop")));
    }

    [Fact]
    public void Tied_primitives_are_one_service_and_a_manual_move_is_pointed_out()
    {
        ImportedCib cib = ImportedCib.OfCase("proxy-chain");

        Assert.Equal(["inner-ip", "outer-ip", "proxy"], cib.Resources("inner-ip"));
        Assert.Equal("relocate", cib.Find("service", "inner-ip").Attribute("recovery")!.Value);
        Assert.Contains("cli-prefer-inner-ip", cib.Ids(FindingKind.Difference));
    }

    [Fact]
    public void A_location_that_would_promote_without_a_score_is_listed() => Assert.Contains(
        ImportedCib.OfCase("drbd-guests").Import.Report.Findings,
        finding => finding.Id == "wiki-ms" && finding.Text.Contains("alone promotes no instance", StringComparison.Ordinal));

    [Theory]
    [InlineData("postgres-replicas", "ledger-ip", "depend=primary:ledger-clone depend_mode=soft ")]
    [InlineData("drbd-nfs", "files", "depend=primary:mirror-clone recovery")]
    public void A_follower_stops_before_or_after_the_demotion_as_ordered(string name, string service, string expected) =>
        Assert.StartsWith(expected, ImportedCib.Describe(ImportedCib.OfCase(name).Find("service", service)), StringComparison.Ordinal);
}
