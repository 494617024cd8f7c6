using System.Collections.Immutable;
using System.Collections.ObjectModel;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Attributes;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Everything the planner may look at.</summary>
public sealed record PlacementSituation
{
    public required ClusterConfiguration Configuration { get; init; }

    public required MembershipView Membership { get; init; }

    /// <summary>Every service's record, in any order: those the event does not concern give load, exclusivity and dependencies.</summary>
    public required ImmutableArray<ServiceRecord> Services { get; init; }

    /// <summary>
    /// Those that nothing moves until an operator has looked. What their records say may run counts like that of any other, or somebody would be
    /// put beside it; but no plan is made for them.
    /// </summary>
    public ImmutableHashSet<ServiceName> Parked { get; init; } = [];

    /// <summary>What the configuration in force wants of services that run by an older one; those it leaves as they are have no entry.</summary>
    public ImmutableDictionary<ServiceName, ServiceChange> Changes { get; init; } = ImmutableDictionary<ServiceName, ServiceChange>.Empty;

    /// <summary>The remaining services, when <see cref="Services"/> holds only a <see cref="PlacementScope"/>.</summary>
    public ImmutableArray<NodeLoad> OtherLoad { get; init; } = [];

    /// <summary>Null if they are unknown. Every node is then assumed to meet every rule and to have a promotion score.</summary>
    internal AttributeTable? Attributes { get; init; }

    /// <summary>The plans for other causes of the same evaluation. They are applied in place of later ones, and have their room.</summary>
    internal IReadOnlyDictionary<ServiceName, ServicePlan> Earlier { get; init; } = ReadOnlyDictionary<ServiceName, ServicePlan>.Empty;

    /// <summary>True to plan without a lookahead.</summary>
    internal bool IsFirstChoiceOnly { get; init; }

    public required DateTimeOffset Now { get; init; }
}
