using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Health;

/// <summary>Finds the services that a restart or a move of others can break.</summary>
internal static class ServiceUsers
{
    /// <summary>The services, and all that follow or need one of them, directly or through others.</summary>
    public static HashSet<ServiceName> With(ClusterConfiguration configuration, IEnumerable<ServiceName> services) =>
        [.. ServiceGraph.Closure(services, used => configuration.TiedTo(used)
            .Where(other => configuration.FindService(other)?.Needs.Contains(used) == true)
            .Concat(configuration.FollowersOf(used).Select(follower => follower.Name)))];
}
