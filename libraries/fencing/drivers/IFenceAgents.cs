using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Quorum.Drivers;

/// <inheritdoc cref="FenceAgents"/>
internal interface IFenceAgents
{
    Task<ImmutableArray<FenceMethod>> MethodsOfAsync(ClusterNode node, CancellationToken cancellation);
    TimeSpan LimitOf(FenceDevice device, FenceAction action);
    Task<(FenceOutcome Outcome, string Detail)> RunAsync(
        NodeName node, FenceDevice device, FenceAction action, CancellationToken cancellation);
}
