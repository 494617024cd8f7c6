using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Status;

/// <summary>Describes how fresh a view is.</summary>
internal static class FreshnessText
{
    /// <summary>True if the scheduler reports that no quorum replica confirms the state.</summary>
    public static bool IsUnconfirmed(this ClusterView cluster) => cluster.Freshness is Freshness.Stale or Freshness.Unknown;

    /// <summary>The suffix for an unconfirmed state; otherwise empty.</summary>
    public static string Mark(Freshness? freshness) => freshness is null or Freshness.Fresh ? "" : $" [{Word(freshness)}]";

    /// <summary>The freshness as JSON spells it.</summary>
    public static string Word(Freshness? freshness) => $"{freshness}".ToLowerInvariant();

    /// <summary>The freshness and the time of the last confirmation.</summary>
    public static string Of(ClusterView cluster) => Word(cluster.Freshness) + (cluster.ConfirmedAt is { } at
        ? string.Create(CultureInfo.InvariantCulture, $", last confirmed by a quorum replica at {at.ToLocalTime():yyyy-MM-dd HH:mm:ss}")
        : ", not confirmed by any quorum replica");
}
