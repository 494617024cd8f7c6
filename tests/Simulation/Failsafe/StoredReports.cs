using System.Collections.Immutable;
using Quorate.Quorum.Core.Failsafe;

namespace Quorate.Tests.Simulation.Failsafe;

/// <summary>The table of failsafe reports.</summary>
internal sealed record StoredReports(ImmutableArray<FailsafeReport> All)
{
    public const string Key = "failsafe reports";
}
