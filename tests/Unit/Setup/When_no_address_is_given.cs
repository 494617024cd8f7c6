using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;

namespace Quorate.Tests.Unit.Setup;

/// <summary>The machine has the addresses A and B. In a list of arrivals, - is a peer that has not connected yet.</summary>
public sealed class When_no_address_is_given
{
    private const string Address = "192.0.2.1";

    private static readonly MachineState New = new("alpha", "secret");
    private static readonly MachineState Running = New with { IsComplete = true };

    [Theory]
    [InlineData("A", "A", "-", "A")]
    [InlineData("", "A", "- -", "A")]
    [InlineData("A", "", "", "A")]
    [InlineData("", "A", "B -", "B")]
    [InlineData("", "A B", "-", null)]
    [InlineData("A", "B", "-", null)]
    [InlineData("", "", "", null)]
    public void A_new_machine_takes_the_address_on_which_all_evidence_agrees(
        string named, string expected, string arrivals, string? chosen) =>
        Assert.Equal(chosen, (Evidence(named, arrivals) with { Expected = Words(expected) }).Choose(New));

    [Fact]
    public void A_machine_without_peers_takes_its_only_address() =>
        Assert.Equal("A", new AddressEvidence(["A"], [], []).Choose(Running));

    [Theory]
    [InlineData("A", "- -", null)]
    [InlineData("A", "A -", null)]
    [InlineData("A", "A A", "A")]
    [InlineData("", "A A", "A")]
    [InlineData("", "A B", null)]
    [InlineData("B", "A A", null)]
    [InlineData("", "gone gone", null)]
    public void An_upgraded_machine_waits_until_every_peer_has_connected_there(string named, string arrivals, string? chosen) =>
        Assert.Equal(chosen, (Evidence(named, arrivals) with { Expected = ["A"] }).Choose(Running));

    [Theory]
    [InlineData("A", "A -", "A")]
    [InlineData("", "B -", null)]
    [InlineData("B", "A A", null)]
    [InlineData("B", "B B", "B")]
    public void The_address_is_given_up_when_a_peer_or_the_name_moves(string named, string arrivals, string? chosen) =>
        Assert.Equal(chosen, Evidence(named, arrivals).Choose(Running with { Address = "A", IsAddressFound = true }));

    [Theory]
    [InlineData("127.0.1.1 alpha.example.com alpha\n", "192.0.2.1 alpha.example.com alpha", "127.0.1.1 alpha.example.com alpha\n")]
    [InlineData("127.0.0.1 localhost alpha\n", "127.0.0.1 localhost|192.0.2.1 alpha", "127.0.0.1 localhost\n127.0.0.1 alpha\n")]
    [InlineData("127.0.0.1 localhost\n", "127.0.0.1 localhost|192.0.2.1 alpha", "127.0.0.1 localhost\n")]
    [InlineData("192.0.2.1 alpha\n", "192.0.2.1 alpha", "192.0.2.1 alpha\n")]
    public void Its_name_leads_to_the_address_until_that_is_undone(string hosts, string lines, string released)
    {
        string redirected = HostsText.Redirect(hosts, "alpha", Address);

        Assert.Equal(lines.Split('|'), redirected.TrimEnd().Split('\n').Select(line => line.Split(" #")[0]));
        Assert.Equal(redirected, HostsText.Redirect(HostsText.Redirect(redirected, "alpha", "192.0.2.9"), "alpha", Address));
        Assert.Equal(released, HostsText.Release(redirected));
    }

    [Fact]
    public void A_line_whose_address_an_operator_has_changed_is_kept()
    {
        string redirected = HostsText.Redirect("127.0.1.1 alpha\n", "alpha", Address);
        string edited = $"192.0.2.9{redirected[Address.Length..]}";

        Assert.Equal([Address], HostsText.Redirections(redirected));
        Assert.Empty(HostsText.Redirections(edited));
        Assert.Equal(edited, HostsText.Redirect(edited, "alpha", Address));
    }

    private static AddressEvidence Evidence(string named, string arrivals) =>
        new(["A", "B"], Words(named), [.. Words(arrivals).Select(arrival => arrival == "-" ? null : arrival)]);

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
