using Quorate.Tests.EndToEnd.Failover;
using Quorate.Tests.EndToEnd.Upgrade;
using Xunit.Abstractions;

namespace Quorate.Tests.EndToEnd.Labs;

/// <summary>Starts the longest collections first, so that none runs alone at the end. The order is the same in every run.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest =
        [SharedLabCollection.Name, nameof(When_a_running_cluster_is_upgraded), nameof(When_a_process_dies_in_the_middle_of_a_command)];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) => testCollections
        .OrderBy(collection => !Longest.Any(name => collection.DisplayName.EndsWith(name, StringComparison.Ordinal)))
        .ThenBy(collection => collection.DisplayName, StringComparer.Ordinal);
}
