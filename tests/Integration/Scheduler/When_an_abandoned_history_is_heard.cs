using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Database;
using Quorate.Quorum.Service;
using Quorate.Scheduler.Service.Store;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>After a forced start, a returning replica repeats a membership in which the survivor is fenced.</summary>
[Trait("Rule", "S14")]
public sealed class When_an_abandoned_history_is_heard() : A_scheduler(null)
{
    private const int OfAnotherHistory = 1293;

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public async Task Its_membership_moves_nothing_and_does_not_hide_the_next_generation(int generationsAhead)
    {
        await StartAsync("""<service name="web" domain="order"/>""");
        (_, ExecutorDouble n2, _) = await Cluster.FormAsync();
        await Cluster.UntilAsync("web", ServiceState.Started, "n1");
        MembershipChanged own = await StoredAsync() with { DatabaseCreatedAt = await Cluster.ScalarAsync<long>(Migrations.CreatedAt) };
        MembershipChanged fenced = own with
        {
            Nodes = [own.Nodes[0] with { State = NodeState.Fenced, Reason = "switched off", Boot = "one" }, .. own.Nodes.Skip(1)],
        };
        await Cluster.First.Services.GetRequiredService<IDatabase>().MigrateAsync(QuorumTables.Prefix, QuorumTables.Migrations);
        await RecordAsync(own.Generation);

        await Cluster.First.Bus.TryPublishAsync(fenced with { Generation = own.Generation + generationsAhead });

        await Eventually.HoldsAsync("it is ignored", () => Cluster.First.Logs.Logged(OfAnotherHistory).Count > 0);
        Assert.Equal(NodeState.Online, (await StoredAsync()).Nodes[0].State);
        Assert.Empty(n2.Orders);

        await RecordAsync(own.Generation + 1);
        await Cluster.First.Bus.TryPublishAsync(fenced with { Generation = own.Generation + 1 });

        await Cluster.UntilAsync("web", ServiceState.Started, "n2");
    }

    private Task RecordAsync(long generation) =>
        Cluster.ExecuteAsync("UPDATE quorum_state SET generation = @generation", new { generation });

    private async Task<MembershipChanged> StoredAsync()
    {
        await using DbConnection connection = await Cluster.OpenAsync();
        return Assert.IsType<MembershipChanged>(await MembershipStore.NewestAsync(connection, CancellationToken.None));
    }
}
