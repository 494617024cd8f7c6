using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Tests.Unit.Diagnostics;

internal static class Samples
{
    public static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    public static readonly NodeView Node = new() { Name = new("n1"), Id = 1, State = NodeState.Online, Votes = 1, Since = Now };

    public static readonly ServiceView Web = new()
    {
        Name = new("service:web"),
        State = ServiceState.Started,
        Owner = Node.Name,
        Epoch = 1,
        Flags = [],
        Restarts = 0,
        Since = Now,
        Reason = "",
    };

    public static readonly ClusterView Status = new()
    {
        Name = "alpha",
        IsQuorate = true,
        Generation = 1,
        Votes = 3,
        VotesNeeded = 2,
        ConfigurationVersion = 1,
        ConfigurationDigest = "",
        Nodes = [Node],
        Services = [Web],
    };

    public static AgentRun Failure(string action, long epoch) => new()
    {
        Id = $"{epoch}",
        Service = Web.Name,
        Resource = "script:app",
        Action = action,
        Node = Node.Name,
        Epoch = epoch,
        At = Now,
        Failures = 1,
        Summary = "",
        Stdout = [],
        Stderr = [],
    };
}
