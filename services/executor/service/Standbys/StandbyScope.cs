using Quorate.Executor.Core.Standbys;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Standbys;

/// <summary>The resources that one query concerns. Its checks share what systemd says of them, which takes 8 ms for each unit.</summary>
internal sealed class StandbyScope(ClusterConfiguration configuration, IEnumerable<StandbyResource> resources, CancellationToken timeout)
{
    private readonly Lazy<Task<StandbyResource[]>> _resources = new(() => NodePrograms.WithUnitsAsync(resources, timeout));

    public ClusterConfiguration Configuration => configuration;

    public CancellationToken Timeout => timeout;

    public Task<StandbyResource[]> ResourcesAsync() => _resources.Value;
}
