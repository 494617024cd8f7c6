using System.Globalization;
using Quorate.Contracts;

namespace Quorate.Quorum.Core.Failsafe;

/// <summary>A replica's statement that it has closed a lease and that its extensions permit nothing any more (rule S15).</summary>
/// <param name="Subject">One lease, or all leases up to an era.</param>
/// <param name="Replica">The ID of the reporting replica.</param>
public sealed record FailsafeReport(string Subject, string Replica)
{
    /// <summary>The subject for one lease.</summary>
    public static string SubjectOf(NodeName node, Incarnation incarnation) => $"lease {node} {incarnation}";

    /// <summary>The subject for all leases up to an era, including those that a restored database has lost (rule S14).</summary>
    public static string SubjectOf(int era) => string.Create(CultureInfo.InvariantCulture, $"era {era}");
}
