using System.Text.RegularExpressions;
using Quorate.Hosting.Access;
using Quorate.Machine.Core.Layout;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_the_nodes_logins_are_limited
{
    private static readonly ClusterRecord Pair = new ClusterRecord
    {
        Name = "x", Authority = "", RmtabPassword = "old", Servers = ["a", "b"], ServersWanted = 3, Secrets = new("", "seed", null, null),
    }.Admit("a", "first", null).Admit("b", "second", "a");

    [Theory]
    [InlineData("None", "rmtab", true)]
    [InlineData("Offered", "executor.a", true)]
    [InlineData("Enforced", "executor.a", false)]
    public void Rmtab_changes_its_login_one_step_before_the_shared_user_loses_its_permissions(string step, string login, bool isAdmitted)
    {
        ClusterRecord cluster = Pair with { Identities = Enum.Parse<IdentityStep>(step) };

        Assert.StartsWith($"amqps://{login}:", BrokerAccounts.RmtabUrl(cluster, "a"), StringComparison.Ordinal);
        Assert.Equal(isAdmitted, Regex.IsMatch("executor.b.0123", BrokerAccounts.Grant(cluster, BusParty.Rmtab, "").Write));
        Assert.Equal(isAdmitted, Regex.IsMatch("NodeHeartbeat", BrokerAccounts.Grant(cluster, BusParty.Executor, "a").Configure));
    }

    [Fact]
    public void The_witness_may_do_nothing_on_the_bus() =>
        Assert.Equal(BusGrant.Nothing("executor.w"), BrokerAccounts.Grant(Pair with { Witness = "w" }, BusParty.Executor, "w"));
}
