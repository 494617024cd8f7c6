using Quorate.Machine.Service.Host;

namespace Quorate.Tests.Unit.Repair;

/// <summary>Source: the templates hosts.debian.tmpl and hosts.redhat.tmpl of cloud-init.</summary>
public sealed class When_the_hosts_file_is_rewritten
{
    private const string Template = "127.0.1.1 alpha.example.com alpha\n127.0.0.1 localhost\n";

    private static readonly string Saved = HostsText.Pin(
        "127.0.0.1 localhost\n192.0.2.1 alpha\n192.0.2.2 beta\n198.51.100.2 bmc-beta\n203.0.113.1 printer\n",
        [("gamma", "192.0.2.3 STREAM gamma\n")]);

    [Fact]
    public void The_lines_that_the_cluster_uses_return()
    {
        string restored = Restore(Template);

        Assert.StartsWith(Template, restored, StringComparison.Ordinal);
        Assert.Equal(["192.0.2.1 alpha", "192.0.2.2 beta", "198.51.100.2 bmc-beta", "192.0.2.3 gamma"], Lines(restored)[2..]);
        Assert.Equal(restored, HostsText.Restore(restored, restored, IsUsed));
    }

    [Fact]
    public void A_restored_line_of_the_operator_still_wins_over_dns() =>
        Assert.Equal(["192.0.2.2 beta"], LinesOf("beta", HostsText.Pin(Restore(Template), [("beta", "10.0.0.2 STREAM beta\n")])));

    [Theory]
    [InlineData("beta")]
    [InlineData("gamma")]
    public void A_new_address_in_the_template_wins(string name) =>
        Assert.Equal([$"192.0.2.99 {name}"], LinesOf(name, Restore($"{Template}192.0.2.99 {name}\n")));

    [Fact]
    public void A_line_that_the_operator_deletes_stays_deleted_also_without_generated_lines()
    {
        string saved = HostsText.Restore("192.0.2.2 beta\n", "", IsUsed);
        string edited = saved.Replace("192.0.2.2 beta\n", "", StringComparison.Ordinal);

        Assert.Equal(edited, HostsText.Restore(edited, saved, IsUsed));
    }

    [Theory]
    [InlineData(Template)]
    [InlineData("127.0.0.1 alpha.example.com alpha\n127.0.0.1 localhost\n::1 alpha.example.com alpha\n")]
    [InlineData("127.0.0.1 localhost Alpha\n")]
    public void A_server_on_one_address_resolves_its_name_only_to_that(string template)
    {
        string[] results = [HostsText.Bind(Restore(template), "alpha", "192.0.2.1"), HostsText.Bind(template, "alpha", "192.0.2.1")];

        Assert.All(results, result => Assert.Equal(["192.0.2.1 alpha"], LinesOf("alpha", result)));
        Assert.All(results, result => Assert.Equal(["127.0.0.1 localhost"], LinesOf("localhost", result)));
    }

    [Fact]
    public void A_change_of_the_address_is_not_undone()
    {
        string moved = Saved.Replace("192.0.2.1 ", "192.0.2.99 ", StringComparison.Ordinal);

        Assert.Equal(moved, HostsText.Bind(moved, "alpha", "192.0.2.1"));
    }

    private static bool IsUsed(string name) => name != "printer";

    private static string Restore(string text) => HostsText.Restore(text, Saved, IsUsed);

    private static string[] Lines(string text) => [.. text.Split('\n').Where(line => line is [not '#', ..])];

    private static string[] LinesOf(string name, string text) =>
        [.. Lines(text).Where(line => line.Split(' ').Contains(name, StringComparer.OrdinalIgnoreCase))];
}
