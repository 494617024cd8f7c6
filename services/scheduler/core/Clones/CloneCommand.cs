using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Placement;
using Quorate.Scheduler.Core.Placement.Clones;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Clones;

/// <summary>A command that members of a clone carry out: one for the whole clone, or the relocation of a primary's follower.</summary>
/// <param name="RequestId">Of the command.</param>
/// <param name="Service">The clone or the follower.</param>
/// <param name="Kind">The command that each member gets.</param>
/// <param name="IsRolling">The instances get it one at a time.</param>
internal sealed record CloneCommand(string RequestId, ServiceName Service, CommandKind Kind, bool IsRolling)
{
    /// <summary>Some agents need several checks before they give an instance a score.</summary>
    private static readonly TimeSpan ElectionTimeMax = TimeSpan.FromSeconds(45);

    public DateTimeOffset RequestedAt { get; init; }

    /// <summary>The role and the instances; empty if the name is not that of a clone.</summary>
    public static ServiceName[] Members(ClusterConfiguration configuration, ServiceName name) =>
        Members(configuration, name, CommandKind.Freeze);

    /// <summary>The services that get a command; empty for a name that carries it out itself.</summary>
    /// <remarks>The role follows its instances, so it is left out of the commands that start and stop.</remarks>
    public static ServiceName[] Members(ClusterConfiguration configuration, ServiceName name, CommandKind command)
    {
        ServiceName[] role = RoleOf(configuration, name) is { } found ? [found] : [];
        if (name.Type != CloneMember.CloneType)
        {
            return command == CommandKind.Relocate ? role : [];
        }

        ServiceName[] instances = [.. configuration.InstancesOf(name.Name).Select(instance => instance.Name)];
        return command switch
        {
            _ when command.IsAboutLocation() && role.Length > 0 => role,
            CommandKind.Freeze or CommandKind.Unfreeze => [.. role, .. instances],
            _ => instances,
        };
    }

    /// <summary>True if a service can be relocated to a node only by a switchover.</summary>
    public static bool MovesPrimary(ServiceSituation follower, NodeName? target) =>
        follower is { Definition.InClone: null, Service: { IsSwitchedOff: false, IsFrozen: false, Hold: null } }
        && RoleOf(follower.Configuration, follower.Service.Name) is { } role
        && follower.Others.Any(other => other.Name == role && other.State == ServiceState.Started && other.Owner != target);

    /// <summary>The members that get the command now, or its result, or neither while it has to wait.</summary>
    /// <param name="situation">The cluster.</param>
    /// <param name="results">Of all members that have had the command.</param>
    /// <param name="since">The time of the last of these.</param>
    public (ServiceName[] Members, Effect.Answer? Result) Next(
        PlacementSituation situation, CommandAnswered[] results, DateTimeOffset since)
    {
        PlacementState board = new(situation);
        ServiceName[] members = Members(situation.Configuration, Service, Kind);
        ServiceRecord? role = RoleOf(situation.Configuration, Service) is { } name ? board.Find(name) : null;
        ServiceRecord[] running =
            [.. members.Select(board.Find).OfType<ServiceRecord>().Where(record => IsRolling && TakesPart(record))];
        if (results.Length == 0 && RefusalOf(board, members) is { } refusal)
        {
            return ([], refusal with { IsRefused = true });
        }

        if (results.Length == 0 && running.Length == 0)
        {
            return (members, null);
        }

        // An instance that is not meant to run does not fail the command of those that are.
        bool IsAbsent(CommandAnswered result) => Kind is CommandKind.Enable or CommandKind.Restart && result.Service is { } member
            && (result.Result == ResultCode.Domain || board.Find(member) is { IsDormant: true }
                || (Kind == CommandKind.Restart && board.Find(member) is { IsSwitchedOff: true }));
        results = results.All(HasFailed) ? results
            : [.. results.Select(result => IsAbsent(result) ? result with { Result = ResultCode.AlreadyRunning } : result)];
        if (results.Any(HasFailed))
        {
            return ([], Combine(results));
        }

        ServiceName[] done =
            [.. results.Where(one => IsRolling && one.Result == ResultCode.Success).Select(one => one.Service).OfType<ServiceName>()];
        RestartedServices restarted = new(board, done, RequestedAt);
        if (!restarted.AllWork)
        {
            return ([], restarted.Failures(situation.Now - since) is [_, ..] failures
                ? new(RequestId, ResultCode.Fail, null, [.. failures, "no further instance was restarted"]) : null);
        }

        bool IsPrimary(ServiceRecord instance) => instance.Owner is { } node && node == role?.Owner;
        ILookup<bool, ServiceRecord> isDone = running.ToLookup(record => results.Any(result => result.Service == record.Name));
        if (isDone[false].OrderBy(IsPrimary).ThenBy(record => record is { Owner: not null, Checks: not { Result: CheckResult.Failed } })
            .FirstOrDefault() is { } next)
        {
            return isDone[true].Any(record => ClonePlanner.IsCatchingUp(board, record)) ? ([], null)
                : !IsPrimary(next) || HasSuccessor(board, isDone[true]) ? ([next.Name], null)
                : ([], new(RequestId, ResultCode.Fail, next.Owner,
                    [$"{next.Name} was not restarted, because no replica is ready to be promoted; see quorate why {role?.Name}"]));
        }

        ServiceRecord? awaited = Service.Type != CloneMember.CloneType ? board.Find(Service)
            : Kind is CommandKind.Enable or CommandKind.Restart ? role : null;
        return ([], awaited is null ? Combine(results) : Conclude(Combine(results), awaited, role?.Owner, situation.Now - since));
    }

    /// <summary>The role of a clone, or the one that a service follows.</summary>
    public static ServiceName? RoleOf(ClusterConfiguration configuration, ServiceName name) => name.Type == CloneMember.CloneType
        ? configuration.FindService(CloneMember.RoleOf(name.Name))?.Name
        : ServiceGraph.AllHosts(configuration, name)
            .Where(host => host.Type == CloneMember.RoleType).Cast<ServiceName?>().FirstOrDefault();

    /// <summary>An instance that keeps failing goes first, so that repeating a failed command does not take down the next one.</summary>
    private static bool TakesPart(ServiceRecord instance) => instance is { Owner: not null }
        or { IsDormant: false, IsSwitchedOff: false }
            and ({ Checks.Result: CheckResult.Failed } or { StartFailures: > 0, LastOwner: not null });

    private static bool HasFailed(CommandAnswered result) => result.Result is not (ResultCode.Success or ResultCode.AlreadyRunning);

    /// <summary>The command succeeds when the primary, or its follower, runs.</summary>
    private static Effect.Answer? Conclude(Effect.Answer result, ServiceRecord awaited, NodeName? primary, TimeSpan waited)
    {
        result = result with { Reasons = result.Reasons.Add($"{awaited.Name}: {awaited.Reason}") };
        bool hasStrayed = result.Owner is not null && primary is not null && result.Owner != primary;
        return awaited.IsSwitchedOff || (awaited.State == ServiceState.Started && awaited.Owner == primary && !hasStrayed) ? result
            : !hasStrayed && awaited is { IsFrozen: false, State: not ServiceState.Failed }
                && waited.Duration() < (awaited.IsIdle ? ElectionTimeMax : OperationTimeouts.ActionMax) ? null
            : result with { Result = ResultCode.Fail, IsRefused = false };
    }

    private Effect.Answer? RefusalOf(PlacementState board, ServiceName[] members) =>
        members.Length == 0 ? new(RequestId, ResultCode.NoService, null, ["the clone was removed"])
        : Kind == CommandKind.Restart && Members(board.Situation.Configuration, Service).Select(board.Find)
            .FirstOrDefault(member => member is { IsFrozen: true }) is { } frozen
            ? new(RequestId, ResultCode.Frozen, null, [$"{frozen.Name} is frozen; unfreeze it first"])
        : null;

    private bool HasSuccessor(PlacementState board, IEnumerable<ServiceRecord> replicas) =>
        board.Situation.Configuration.FindService(CloneMember.RoleOf(Service.Name)) is { } role && replicas.Any(replica =>
            replica.Owner is { } node && Promotion.ScoreOf(board, role, node) >= 0 && Promotion.WhyBehind(board, role, node) is null);

    /// <summary>The first failure among the members' results, or else a success, with the reasons of all.</summary>
    private Effect.Answer Combine(CommandAnswered[] results)
    {
        CommandAnswered deciding =
            Array.Find(results, HasFailed) ?? Array.Find(results, result => result.Result == ResultCode.Success) ?? results[0];
        ImmutableArray<string> reasons = results is [var only] && Service.Type == CloneMember.CloneType && !IsRolling
            ? [.. only.Reasons]
            : [.. results.Select(result => $"{result.Service}: {string.Join("; ", result.Reasons)}")];
        return new(RequestId, deciding.Result, results.Length == 1 ? deciding.Owner : null, reasons)
        {
            IsRefused = deciding.IsRefused && results.All(result => result.IsRefused || result.Result == ResultCode.AlreadyRunning),
        };
    }
}
