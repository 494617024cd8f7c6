using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Unit.Dashboard;

/// <summary>Responses of the API for a healthy cluster of n1, n2 and n3.</summary>
internal static class Views
{
    public static ClusterView Cluster(params ServiceView[] services) => new()
    {
        Name = "test",
        IsQuorate = true,
        Generation = 1,
        Votes = 3,
        VotesNeeded = 2,
        ConfigurationVersion = 1,
        ConfigurationDigest = "",
        Nodes = [Node(1), Node(2), Node(3)],
        Services = services,
        Freshness = Freshness.Fresh,
    };

    public static NodeView Node(int id, NodeState state = NodeState.Online) =>
        new() { Name = new($"n{id}"), Id = id, State = state, Votes = 1, Since = default, Incarnation = new Incarnation("now") };

    public static ServiceView Service(string name, ServiceHealth health = ServiceHealth.Ok, string reason = "") => new()
    {
        Name = ServiceName.Parse(name),
        State = ServiceState.Started,
        Epoch = 1,
        Flags = [],
        Restarts = 0,
        Since = default,
        Reason = "started",
        Health = health,
        HealthReason = reason,
    };
}
