namespace Quorate.Tests.EndToEnd.Labs;

/// <summary>Stories that take turns on one cluster, and leave it as they found it.</summary>
[CollectionDefinition(Name)]
public sealed class SharedLabCollection : ICollectionFixture<SharedLab>
{
    public const string Name = "takes turns on one cluster";
}
