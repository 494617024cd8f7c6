using Quorate.Tests.EndToEnd.Upgrade;
using Xunit.Abstractions;

namespace Quorate.Tests.EndToEnd.Labs;

/// <summary>Starts the shared lab and the upgrades first, which take longest. The order of the others is the same in every run.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) => testCollections
        .OrderBy(collection => collection.DisplayName != SharedLabCollection.Name)
        .ThenBy(collection => !collection.DisplayName.EndsWith(nameof(When_a_running_cluster_is_upgraded), StringComparison.Ordinal))
        .ThenBy(collection => collection.DisplayName, StringComparer.Ordinal);
}
