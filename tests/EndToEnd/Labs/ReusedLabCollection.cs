namespace Quorate.Tests.EndToEnd.Labs;

/// <summary>Tests that apply their own configuration to one cluster, in turn.</summary>
[CollectionDefinition(Name)]
public sealed class ReusedLabCollection : ICollectionFixture<ReusedLab>
{
    public const string Name = "brings its own services";
}
