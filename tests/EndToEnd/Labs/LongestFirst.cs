using Xunit.Abstractions;

namespace Quorate.Tests.EndToEnd.Labs;

/// <summary>Starts the shared lab's collection first, because it takes longest. The order of the others is the same in every run.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) => testCollections
        .OrderBy(collection => collection.DisplayName != SharedLabCollection.Name)
        .ThenBy(collection => collection.DisplayName, StringComparer.Ordinal);
}
