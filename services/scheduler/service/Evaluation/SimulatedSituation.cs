using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Maintenance;
using Quorate.Scheduler.Core.Placement.Forecasts;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Evaluation;

/// <summary>What one simulation read, and what it is to begin with.</summary>
/// <param name="Live">As the evaluator would have it now.</param>
/// <param name="Assumed">The same, as if what is asked about had happened.</param>
/// <param name="ChangeOf">What the assumed configuration wants of a service that runs by an older one.</param>
internal sealed record SimulatedSituation(EvaluationInput Live, EvaluationInput Assumed, Func<ServiceRecord, ServiceChange?> ChangeOf)
{
    /// <summary>Why the assumed configuration would be refused; null when it would not be, or is the one in force.</summary>
    public string? Objection { get; init; }

    /// <summary>The assumed configuration and those that the services run by; empty unless a configuration was submitted.</summary>
    public ImmutableArray<ClusterConfiguration> Configurations { get; init; } = [];

    /// <summary>The same moment without the submitted configuration; null if none was submitted.</summary>
    public SimulatedSituation? Unedited { get; init; }

    /// <summary>The rows that cannot be read.</summary>
    public ImmutableArray<RowUnreadableException> Unreadable { get; init; } = [];

    /// <summary>The evaluator's input under a membership and a configuration that are not.</summary>
    public static EvaluationInput Assume(EvaluationInput live, ClusterConfiguration configuration, ImmutableSortedSet<NodeName> down, DateTimeOffset now)
    {
        bool isConfigurationNew = configuration.Digest != live.Configuration.Digest;
        HashSet<ServiceName> known = [.. live.Services.Select(service => service.Record.Name)];
        return live with
        {
            Newest = QuorumForecast.Without(live.Newest, configuration, down, now, isRecounted: isConfigurationNew),
            Configuration = configuration,
            // As when a configuration comes into force: each service of it has a row.
            Services =
            [
                .. live.Services,
                .. configuration.Services.Where(service => !known.Contains(service.Name))
                    .Select(service => new StoredService(ServiceRecord.New(service.Name, now), Version: 0, Parked: null)),
            ],
        };
    }

    /// <summary>What the forecast is asked.</summary>
    public ForecastInquiry Inquiry(ImmutableArray<(CommandKind Command, ServiceName Service)> commands, DateTimeOffset now) => new()
    {
        Situation = Assumed.Situation(now),
        Causes = [.. Assumed.Causes(new EvaluationRequest([], IsMembershipNew: true, IsSweep: false))],
        ChangeOf = ChangeOf,
        Commands = commands,
        Configurations = Configurations,
    };

    /// <summary>The services whose action in <paramref name="outcome"/> is not an effect of the submitted configuration.</summary>
    public HashSet<ServiceName> UnrelatedIn(ForecastOutcome outcome, Func<SimulatedSituation, ForecastOutcome> forecast)
    {
        if (Unedited is null)
        {
            return [];
        }

        IEnumerable<ServiceName> edited =
            ConfigurationDelta.Between(Live.Configuration, Assumed.Configuration).Services.Select(service => service.Name);
        ServiceForecast[] others =
            [.. outcome.Services.Where(service => service.Action != ForecastAction.Stay).ExceptBy(edited, service => service.Before.Name)];
        return others.Length == 0 ? []
            : [.. others.IntersectBy(forecast(Unedited).Services.Select(EffectOf), EffectOf).Select(service => service.Before.Name)];

        static (ServiceName, ForecastAction, NodeName?) EffectOf(ServiceForecast one) => (one.Before.Name, one.Action, one.Node);
    }
}
