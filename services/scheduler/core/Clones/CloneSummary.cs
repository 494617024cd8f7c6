using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Clones;
using Quorate.Scheduler.Core.Health;

namespace Quorate.Scheduler.Core.Clones;

/// <summary>Shows a whole clone as one service, whose owner is the node of the primary.</summary>
internal static class CloneSummary
{
    private static readonly string?[] CheckRanking = [null, CheckResult.Passed, CheckResult.Pending, CheckResult.Failed];

    /// <summary>The service of a name, or the summary of the clone of that name; null if there is neither.</summary>
    public static ServiceView? Find(IReadOnlyList<ServiceView> services, ServiceName name) =>
        services.FirstOrDefault(service => service.Name == name)
            ?? (MembersOf(services, name) is [_, ..] members ? Of(name, members) : null);

    /// <summary>The role and then the instances; empty if the name is not that of a clone.</summary>
    public static ServiceView[] MembersOf(IEnumerable<ServiceView> services, ServiceName name) =>
        [.. services.Where(service => name.Type == CloneMember.CloneType && service.CloneName == name.Name).OrderByDescending(IsRole)];

    /// <summary>The member that explains the clone's health. A role that has no instance to promote does not.</summary>
    public static ServiceView Deciding(ServiceView[] members) => members
        .Where(member => !IsRole(member) || members.Length == 1 || members.Any(Works))
        .OrderByDescending(member => IsRole(member) && !Works(member))
        .ThenByDescending(member => HealthRules.Ranking.IndexOf(member.Health ?? ServiceHealth.Unknown)).First();

    private static ServiceView Of(ServiceName name, ServiceView[] members)
    {
        (ServiceView? role, ServiceView deciding) = (Array.Find(members, IsRole), Deciding(members));
        ServiceView[] instances = [.. members.Where(member => !IsRole(member))];
        bool serves = instances.Any(Works) && (role is null or { Health: ServiceHealth.Off } || Works(role));
        ServiceView shown = !serves ? deciding : members.First(Works);
        string reason = $"{instances.Count(Works)} of {instances.Length} instances run"
            + (role is null ? "" : Works(role) ? $", and the primary is on {role.Owner}" : ", and the cluster has no working primary");
        return shown with
        {
            Name = name,
            Owner = role?.Owner,
            LastOwner = role?.LastOwner,
            Epoch = members.Sum(member => member.Epoch),
            Restarts = members.Sum(member => member.Restarts),
            Flags = [.. members.SelectMany(member => member.Flags).Distinct()],
            Reason = reason,
            Health = serves && deciding.Health != ServiceHealth.Ok ? ServiceHealth.Degraded : deciding.Health,
            HealthReason = deciding.Health == ServiceHealth.Ok ? reason : $"{reason}; {deciding.Name}: {deciding.HealthReason}",
            CloneRole = null,
            IsServing = instances.Any(instance => instance.IsServing == true) && role?.IsServing != false,
            CheckResult = members.Select(member => member.CheckResult).MaxBy(result => Array.IndexOf(CheckRanking, result)),
        };
    }

    private static bool IsRole(ServiceView member) => member.Name.Type == CloneMember.RoleType;

    private static bool Works(ServiceView member) => member.Health is ServiceHealth.Ok or ServiceHealth.Degraded;
}
