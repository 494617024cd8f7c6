using System.CommandLine;
using Quorate.Cli.Editing;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Editing;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.Cli;

public sealed class When_a_daemon_is_added
{
    private const string Empty =
        """<cluster name="c" config_version="1"><clusternodes><clusternode name="n1" nodeid="1"/></clusternodes><rm/></cluster>""";

    private static readonly ServiceName Web = new("service:web");

    private readonly ResourceOptions _options = new();

    [Theory]
    [InlineData("http://192.0.2.1/?a=1&b=2", "http", "http://192.0.2.1/?a=1&b=2")]
    [InlineData("tcp://[::1]:25", "tcp", "[::1]:25")]
    public void The_address_starts_first_and_the_units_in_their_order(string url, string kind, string target)
    {
        ParseResult parsed = Parse($"--check {url} --unit php@8 --unit nginx --address 192.0.2.1");

        EditResult edit = _options.Apply(parsed, Web, ServiceEdits.Add(Empty, Web, []));

        ConfigurationResult read = ClusterConfigurationReader.Read(edit.Text, ResourceTypeCatalog.BuiltIn);
        ResourceNode[] order = [.. read.Configuration?.Services.SelectMany(service => ResourceOrder.Start(service.Tree)) ?? []];
        Assert.All(read.Diagnostics, problem => Assert.True(EditFindings.IsAdvice(problem), problem.Text));
        Assert.Equal(["service:web", "ip:192.0.2.1", "systemd:php@8", "systemd:nginx", "check:web"], order.Select(node => node.Label));
        Assert.Equal(["php@8", "nginx"], ReservedUnits.In(order[0]).Select(ReservedUnits.UnitOf));
        Assert.Equal(target, order[^1].Attributes[kind]);
    }

    [Theory]
    [InlineData("--check", "/health")]
    [InlineData("--check", "ftp://host/")]
    [InlineData("--unit", "nginx,php")]
    [InlineData("--unit", "/etc/systemd/system/app.service")]
    public void A_bad_value_is_a_usage_error(string option, string value) =>
        Assert.StartsWith($"{option} takes", Assert.Single(Parse($"{option} {value}").Errors).Message, StringComparison.Ordinal);

    private ParseResult Parse(string line) => _options.AddTo(new EditCommand("add", "")).Parse(line);
}
