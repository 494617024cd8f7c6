namespace Quorate.Tests.EndToEnd.Dashboard;

/// <summary>These tests share one lab. They run alone, because a browser needs both cores.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class DashboardCollection : ICollectionFixture<DashboardLab>
{
    public const string Name = "uses the dashboard";
}
