using Dapper;
using Npgsql;
using Quorate.Cli.Setup;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Setup;

/// <summary>The agreement through the database. ./test --installed covers the brokers themselves.</summary>
public sealed class When_the_brokers_are_formed_again(RealEngines engines) : IClassFixture<RealEngines>
{
    private static readonly string[] Servers = ["a", "b", "c"];
    private static readonly BrokerFormation First = new(0, "");

    [Fact]
    public async Task One_server_cannot_decide_and_concurrent_requests_give_one_formation()
    {
        BrokerFormations stored = new(await engines.NewPostgresDatabaseAsync(), new(SetupCommand.Host, default));

        BrokerFormation alone = await stored.RequestAsync(First, "c", 3, Servers);
        BrokerFormation[] together = await Task.WhenAll(Servers.Select(server => stored.RequestAsync(First, server, 3, Servers)));

        Assert.Equal(First, alone);
        BrokerFormation decided = Assert.Single(together.Except([First]));
        Assert.Equal(1, decided.Number);
        Assert.Equal(decided, await stored.RequestAsync(decided, "a", 3, Servers));
    }

    [Fact]
    public async Task An_old_request_or_one_of_a_removed_server_does_not_count()
    {
        string database = await engines.NewPostgresDatabaseAsync();
        BrokerFormations stored = new(database, new(SetupCommand.Host, default));
        await stored.RequestAsync(First, "a", 3, Servers);
        await using NpgsqlConnection connection = new(database);
        await connection.ExecuteAsync("UPDATE setup_broker_request SET requested_at = now() - interval '1 minute'");
        await stored.RequestAsync(First, "gone", 3, Servers);

        Assert.Equal(First, await stored.RequestAsync(First, "b", 3, Servers));
    }

    [Fact]
    public async Task A_formation_that_a_restore_has_lost_is_stored_again()
    {
        BrokerFormations stored = new(await engines.NewPostgresDatabaseAsync(), new(SetupCommand.Host, default));

        await stored.ReadAsync(own: 3);

        Assert.Equal(3, (await stored.ReadAsync(own: 0)).Number);
    }
}
