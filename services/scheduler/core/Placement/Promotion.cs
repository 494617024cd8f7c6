using System.Globalization;
using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Chooses the instance of a clone to promote. None of this applies to a primary that runs.</summary>
internal static class Promotion
{
    private const int Infinity = 1_000_000;

    private static readonly TimeSpan ReportTimeMax = TimeSpan.FromSeconds(20);

    /// <summary>Why the instance on a node may not be promoted; null if it may.</summary>
    public static string? Objection(Candidate candidate)
    {
        (Board board, ServiceDefinition role, NodeName node) = (candidate.Board, candidate.Definition, candidate.Node);
        if (role.InClone is not { IsRole: true } || board.Situation.Attributes is null)
        {
            return null;
        }

        NodeName[] promoted = FoundPromoted(board, role);
        if (promoted.Length > 0)
        {
            return promoted.Contains(node) ? null : $"the instance on {promoted[0]} is already promoted";
        }

        NodeName[] current = NodesWith(
            board, role, resource => AttributeNames.UpToDate + resource.Attributes.GetValueOrDefault("drbd_resource"), "1");
        return current.Length > 0 && !current.Contains(node) ? $"its disk is outdated: only {current[0]} has the current data"
            : ScoreOf(board, role, node) switch
            {
                null => "its agent has set no promotion score",
                < 0 and var score => string.Create(CultureInfo.InvariantCulture, $"its promotion score is {score}"),
                _ => null,
            };
    }

    /// <summary>The lowest score of the role's resources on a node; null if one has none.</summary>
    public static int? ScoreOf(Board board, ServiceDefinition role, NodeName node)
    {
        int?[] scores = [.. role.Tree.Children.Select(resource => Parse(board.Attribute(node, AttributeNames.Score + IdOf(resource))))];
        return scores.Contains(null) ? null : scores.Min();
    }

    /// <summary>The number of services that follow the role and could not run on a node.</summary>
    public static int BarredFollowers(Board board, ServiceDefinition role, NodeName node) =>
        board.Situation.Configuration.FollowersOf(role.Name).Count(follower =>
            follower.Hosts.Any(requirement => requirement.Target == role.Name)
            && board.Find(follower.Name) is not { State: ServiceState.Disabled }
            && (!FailoverDomainScore.Allows(FailoverDomainScore.DomainOf(follower, board.Situation.Configuration), node)
                || NodeRequirements.Objection(board, follower.Where, node) is not null));

    /// <summary>Why a vacant role waits: an instance that is about to start may have the newest data. Null if it need not.</summary>
    public static string? ReasonToWait(Case @case) => @case.Definition.InClone is not { IsRole: true } role ? null
        : @case.Board.Situation.Configuration.InstancesOf(role.Name)
            .Where(instance => IsAboutToRun(@case.Board, instance) || MayBeUnadoptedPrimary(@case, instance) || MayReport(@case, instance))
            .Select(instance => $"waiting for {instance.Name} to start before an instance is promoted").FirstOrDefault();

    /// <summary>A node reports with its next inventory that it can run the first clone. An older node never does.</summary>
    private static bool MayReport(Case @case, ServiceDefinition instance) =>
        @case.Board.Situation is { Attributes: not null, Now: var now } && instance.InClone?.Node is { } node
        && @case.Membership.CanStartOn(node) && @case.Board.Attribute(node, AttributeNames.Sequence) is null
        && SearchBeforeStart.HasNeverRun(@case.Record) && now - @case.Record.Since < ReportTimeMax;

    /// <summary>While a cluster adopts what runs, the primary may be on a node that has not been searched yet.</summary>
    private static bool MayBeUnadoptedPrimary(Case @case, ServiceDefinition instance) =>
        SearchBeforeStart.HasNeverRun(@case.Record) && @case.Membership.Nodes.Any(node => node.IsAdopting)
        && @case.Board.Find(instance.Name) is { } record && SearchBeforeStart.HasNeverRun(record)
        && FoundPromoted(@case.Board, @case.Definition).Length == 0;

    private static NodeName[] FoundPromoted(Board board, ServiceDefinition role) =>
        NodesWith(board, role, resource => AttributeNames.State + IdOf(resource), AttributeNames.FoundPromoted);

    private static bool IsAboutToRun(Board board, ServiceDefinition instance) =>
        instance.InClone?.Node is { } node && board.Situation.Membership.CanStartOn(node) && !board.IsParked(instance.Name)
        && board.Find(instance.Name) is { IsFrozen: false, StartFailures: 0, IsFlapping: false } record
        && (record.State == ServiceState.Starting || (record.Owner is null && board.PlannedNodeOf(record) is not null));

    private static string IdOf(ResourceNode resource) => ResourceId.Of(resource.Name);

    private static NodeName[] NodesWith(Board board, ServiceDefinition role, Func<ResourceNode, string> attribute, string value) =>
    [
        .. board.Nodes.Select(node => node.Name)
            .Where(node => role.Tree.Children.Any(resource => board.Attribute(node, attribute(resource)) == value)),
    ];

    private static int? Parse(string? text) => text?.ToUpperInvariant() switch
    {
        "INFINITY" or "+INFINITY" => Infinity,
        "-INFINITY" => -Infinity,
        _ => long.TryParse(text, CultureInfo.InvariantCulture, out long score) ? (int)Math.Clamp(score, -Infinity, Infinity) : null,
    };
}
