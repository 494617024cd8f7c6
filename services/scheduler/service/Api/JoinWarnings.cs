using Dapper;
using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Shows why a node that is running cannot join, from the latest #1382 that it raised in its current state.</summary>
internal sealed class JoinWarnings(TimeProvider time) : IWarningSource
{
    /// <summary>The node repeats the message at least once a minute.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(150);

    /// <inheritdoc/>
    public async Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct)
    {
        List<WarningView> warnings = [];
        long oldest = (time.GetUtcNow() - AgeMax).ToUnixTimeMilliseconds();
        foreach (NodeView node in cluster.Nodes.Where(node => node.State != NodeState.Online))
        {
            long since = Math.Max(oldest, node.Since.ToUnixTimeMilliseconds());
            string? text = await work.Connection.QuerySingleOrDefaultAsync<string>(new CommandDefinition(
                "SELECT text FROM scheduler_message WHERE number = @number AND node = @node AND at >= @since ORDER BY at DESC LIMIT 1",
                new { number = (int)CatalogueMessage.NodeCannotJoin, node = node.Name.Value, since },
                work.Transaction,
                cancellationToken: ct));
            if (text is not null)
            {
                warnings.Add(new WarningView { Kind = "join", Subject = node.Name.Value, Text = text });
            }
        }

        return warnings;
    }
}
