using Quorate.Hosting.Access;
using Quorate.Machine.Core.Layout;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_a_client_gets_its_credentials
{
    private static readonly ClusterRecord Three = new()
    {
        Name = "x", Authority = "", RmtabPassword = "", Servers = ["a", "b", "c"], ServersWanted = 3, Secrets = new("", "seed", null, null),
    };

    [Fact]
    public void It_gets_every_server_with_the_login_of_its_role()
    {
        string login = $"amqps://observer:{BrokerAccounts.Password(Three, BusParty.Observer, "")}";

        Assert.Equal([$"{login}@b:5681", $"{login}@a:5681", $"{login}@c:5681"], BrokerAccounts.ClientUrls(Three, BusParty.Observer, "b"));
    }

    [Fact]
    public void Existing_brokers_keep_their_ports_and_virtual_host() => Assert.Equal(
        ["r1:5000/ha", "r2:5000/ha", "r3:6000/ha"],
        BrokerAccounts.ClientUrls(Three with { Broker = "amqp://r1:5000/ha", BrokerNodes = "r2, r3:6000" }, BusParty.Operator, "a")
            .Select(url => url.Split('@')[1]));

    [Fact]
    public void The_shared_login_of_the_daemons_is_not_handed_out() => Assert.Throws<SetupException>(
        () => BrokerAccounts.ClientUrls(Three with { Broker = "amqp://all:secret@r1" }, BusParty.Observer, "a"));

    [Fact]
    public void Only_a_server_has_them() =>
        Assert.Throws<SetupException>(() => BrokerAccounts.ClientUrls(Three with { Secrets = null }, BusParty.Observer, "d"));
}
