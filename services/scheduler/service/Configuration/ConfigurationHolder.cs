using System.Runtime.CompilerServices;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Scheduler.Service.Configuration;

/// <summary>The configuration in force in this process. Replaced whole, never changed.</summary>
internal sealed class ConfigurationHolder
{
    private volatile ClusterConfiguration? _current;
    private readonly ConditionalWeakTable<ClusterConfiguration, PlacementScope> _scopes = [];

    /// <summary>The configuration in force.</summary>
    /// <exception cref="InvalidOperationException">Nothing was loaded yet; the host loads before it serves.</exception>
    public ClusterConfiguration Current => _current ?? throw new InvalidOperationException("no configuration was loaded");

    /// <summary>True once there is one.</summary>
    public bool IsLoaded => _current is not null;

    /// <summary>Built once per configuration, because building it visits every service.</summary>
    public PlacementScope ScopeOf(ClusterConfiguration configuration) => _scopes.GetValue(configuration, static key => new(key));

    public void Replace(ClusterConfiguration configuration) => _current = configuration;
}
