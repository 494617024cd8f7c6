using System.Globalization;
using System.Text.RegularExpressions;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Placement;

namespace Quorate.Bench;

/// <summary>The <see cref="LargeCluster"/> with services of different sizes, which use 95% of each node's memory.</summary>
internal static class FullCluster
{
    private const int Services = 10_000;
    private const int Nodes = 100;

    /// <param name="largest">The size of one service on each node. The others have 1 to 8, and about 25 are free on a node.</param>
    /// <param name="priorities">The number of different priorities.</param>
    public static PlacementSituation OneNodeLost(int largest, int priorities)
    {
        int capacity = Enumerable.Range(0, Services / Nodes).Sum(SizeOf) * 100 / 95;
        string text = Regex.Replace(LargeCluster.Text(Services, Nodes), "<service name=\"s([0-9]+)\"", WithUses)
            .Replace("<clusternode ", FormattableString.Invariant($"<clusternode capacity=\"memory={capacity}\" "),
                StringComparison.Ordinal);
        return LargeCluster.OneNodeLost(Services, Nodes) with
        {
            Configuration = ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration
                ?? throw new InvalidOperationException("the generated configuration is unreadable"),
        };

        int SizeOf(int slot) => slot == (Services / Nodes) - 1 ? largest : 1 + (slot % 8);

        string WithUses(Match element)
        {
            int slot = int.Parse(element.Groups[1].Value, CultureInfo.InvariantCulture) / Nodes;
            return FormattableString.Invariant($"{element.Value} uses=\"memory={SizeOf(slot)}\" priority=\"{slot % priorities}\"");
        }
    }
}
