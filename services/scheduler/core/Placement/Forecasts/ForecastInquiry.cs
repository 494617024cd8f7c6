using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement.Forecasts;

/// <summary>What is asked of <see cref="Forecast"/>.</summary>
public sealed record ForecastInquiry
{
    /// <summary>The cluster as if what is asked about had happened. Its <see cref="PlacementSituation.Changes"/> are made from <see cref="ChangeOf"/>.</summary>
    public required PlacementSituation Situation { get; init; }

    /// <summary>Why the planner would be asked, the weightiest cause first.</summary>
    public required ImmutableArray<PlacementEvent> Causes { get; init; }

    /// <summary>What the configuration of the situation wants of a service that runs by an older one; null for nothing.</summary>
    public required Func<ServiceRecord, ServiceChange?> ChangeOf { get; init; }

    /// <summary>What an operator would order then, once all of that had come to rest.</summary>
    public ImmutableArray<(CommandKind Command, ServiceName Service)> Commands { get; init; } = [];

    /// <summary>The node that <see cref="Commands"/> name; null lets the planner choose.</summary>
    public NodeName? Target { get; init; }

    /// <summary>The configurations that the records name by digest. If empty, no resource operations are listed.</summary>
    public ImmutableArray<ClusterConfiguration> Configurations { get; init; } = [];
}
