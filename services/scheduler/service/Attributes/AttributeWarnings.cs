using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Configuration;

namespace Quorate.Scheduler.Service.Attributes;

/// <summary>One warning for each resource whose agent has made a tool call that Quorate does not support.</summary>
internal sealed class AttributeWarnings(ConfigurationHolder configuration) : IWarningSource
{
    /// <inheritdoc/>
    public async Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct) =>
        !configuration.Current.UsesAttributes ? [] :
        from row in (await AttributeStore.ReadAsync(work, ct)).Rows
        where row.Name.StartsWith(AttributeNames.Unsupported, StringComparison.Ordinal)
            && cluster.Nodes.Any(node => node.Name == row.Node && node.Incarnation == row.Incarnation && node.State == NodeState.Online)
        select new WarningView
        {
            Kind = "unsupported-tool-call",
            Subject = row.Node?.Value,
            Text = $"On {row.Node}, the agent of {row.Name[AttributeNames.Unsupported.Length..]} called \"{row.Value}\", which Quorate "
                + "does not support. The resource may not work as it should; see docs/clones.md.",
        };
}
