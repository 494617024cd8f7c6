namespace Quorate.Tests.EndToEnd.Labs;

/// <summary>Stories that take turns on one cluster with fence devices.</summary>
[CollectionDefinition(Name)]
public sealed class FencedLabCollection : ICollectionFixture<FencedLab>
{
    public const string Name = "fences a node";
}
