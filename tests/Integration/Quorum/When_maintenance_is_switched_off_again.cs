using System.Data.Common;
using Dapper;
using Quorate.Hosting.Database;
using Quorate.Quorum.Service;
using Quorate.Quorum.Service.Maintenance;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Quorum;

/// <summary>A restored database may have lost the order that switched maintenance mode on, which the nodes still follow.</summary>
[Trait("Rule", "S4")]
public sealed class When_maintenance_is_switched_off_again(RealEngines engines) : IClassFixture<RealEngines>
{
    [Theory]
    [InlineData(1, 7)]
    [InlineData(0, 1007)]
    public async Task Only_an_untrusted_database_issues_an_order_that_is_newer_than_the_lost_ones(int isTrusted, long change)
    {
        await using IDatabase database = DatabaseFactory.Create(await engines.NewPostgresDatabaseAsync());
        await database.MigrateAsync(QuorumTables.Prefix, QuorumTables.Migrations);
        await using DbConnection connection = await database.OpenAsync();
        await connection.ExecuteAsync("UPDATE quorum_state SET is_trusted = @isTrusted, maintenance_change = 7", new { isTrusted });

        await new MaintenanceStore(connection, null).SwitchAsync(isOn: false);

        Assert.Equal(change, await connection.QuerySingleAsync<long>("SELECT maintenance_change FROM quorum_state"));
        Assert.Equal(0, await connection.QuerySingleAsync<long>("SELECT is_maintenance FROM quorum_state"));
    }
}
