using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Diagnostics;
using static Quorate.Tests.Unit.Diagnostics.Samples;

namespace Quorate.Tests.Unit.Diagnostics;

public sealed class When_a_node_reports_stray_copies
{
    private static readonly string[] Nodes = ["n1", "n2", "n3"];
    private static readonly ClusterConfiguration Configuration = ClusterConfigurationReader.Read(
        """<cluster name="a" config_version="1"><clusternodes><clusternode name="n1" nodeid="1"/></clusternodes></cluster>""",
        ResourceTypeCatalog.BuiltIn).Configuration!;

    [Theory]
    [InlineData("n1", "", false, "")]
    [InlineData("n1", "n1", false, "")]
    [InlineData("n1", "n2", false, "critical n2")]
    [InlineData("n1", "n2", true, "critical n2")]
    [InlineData("n1", "n2 n3", false, "critical n2, critical n3")]
    [InlineData("n1", "n2 n3", true, "note n2, note n3")]
    [InlineData(null, "n2", false, "warning n2")]
    [InlineData(null, "n2 n3", true, "critical n2, critical n3")]
    public void A_second_copy_is_critical_unless_it_looks_like_a_hook(string? owner, string running, bool isScript, string expected)
    {
        StrayCopy copy = new() { Service = new("service:web"), Resources = [new() { Resource = "script:web", MayBeHook = isScript }] };

        string findings = Examine(owner, node => new() { Id = "", Strays = running.Split(' ').Contains(node) ? [copy] : [] });

        Assert.Equal(expected, findings);
    }

    [Fact]
    public void A_node_that_cannot_tell_is_a_warning() =>
        Assert.Equal("warning n3", Examine("n1", node => new() { Id = "", Strays = [], UncheckedServices = node == "n3" ? 1 : 0 }));

    [Fact]
    public void What_can_start_a_copy_is_a_finding_on_any_node()
    {
        ExternalStarter starter = new() { Service = new("service:web"), Resource = "fs:a", Reason = "", Remedy = "", IsCertain = true };

        string findings = Examine("n1", check: "autostart", inspection: node => node == "n3"
            ? new() { Id = "", StartersIncomplete = "no bus" }
            : new() { Id = "", Starters = [starter with { IsCertain = node == "n2" }] });

        Assert.Equal("warning n2, warning n3, note n1", findings);
    }

    private static string Examine(string? owner, Func<string, NodeInspection> inspection, string check = "stray")
    {
        ServiceView service = new()
        {
            Name = new("service:web"),
            State = owner is null ? ServiceState.Disabled : ServiceState.Started,
            Owner = owner is null ? null : new NodeName(owner),
            Epoch = 1,
            Flags = [],
            Restarts = 0,
            Since = DateTimeOffset.UnixEpoch,
            Reason = "",
        };
        NodeEvidence[] nodes = [.. Nodes.Select(name => new NodeEvidence(Node with { Name = new(name) }, inspection(name), null))];
        DoctorView view = Doctor.Examine(Configuration, Status with { Services = [service] }, nodes, []);
        return string.Join(", ", view.Findings.Where(found => found.Check == check).Select(found => $"{found.Severity} {found.Node}"));
    }
}
