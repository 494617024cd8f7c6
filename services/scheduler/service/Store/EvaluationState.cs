using Quorate.Contracts.V1;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Service.Store;

/// <summary>The current membership and configuration, and the ones that were evaluated last.</summary>
internal sealed record EvaluationState(
    MembershipChanged Newest, MembershipChanged? Evaluated, ClusterConfiguration Configuration, string? EvaluatedConfiguration)
{
    /// <summary>True while a scheduler of 0.5.0 runs, which knows no successors.</summary>
    public bool HasOlderScheduler { get; init; }
}
