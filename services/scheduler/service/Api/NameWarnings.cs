using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Service.Configuration;

namespace Quorate.Scheduler.Service.Api;

/// <summary>One warning for each name in the active configuration that a new one could not have.</summary>
internal sealed class NameWarnings(ConfigurationHolder configuration) : IWarningSource
{
    /// <inheritdoc/>
    public Task<IEnumerable<WarningView>> ReadAsync(UnitOfWork work, ClusterView cluster, CancellationToken ct) => Task.FromResult(
        configuration.Current.UnusableNames.Select(name => new WarningView
        {
            Kind = "unusable-name",
            Text = $"In line {name.Line} of cluster.conf, {name.Text} with quorate config edit (Q1066).",
        }));
}
