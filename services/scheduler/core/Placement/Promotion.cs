using System.Globalization;
using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>Judges the instances of a clone by what their agents report.</summary>
internal static class Promotion
{
    private const int Infinity = 1_000_000;

    /// <summary>How long after a demotion the checks that were made for it still count.</summary>
    private static readonly TimeSpan CheckLifetime = TimeSpan.FromSeconds(2);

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
            : board.Find(CloneMember.InstanceOf(role.Name.Name, node)) is { IsFrozen: true } ? "its instance is frozen"
            : HasFailed(board, role, node) && board.Attribute(node, AttributeNames.State + IdOf(role.Tree.Children[0])) is null
                ? "its instance has stopped"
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

    /// <summary>Why a replica's data may be older than another's; null if its agent does not say so.</summary>
    /// <remarks>
    /// Agents have no common scale, and a primary often outscores every replica. Its own score as a replica is a measure.
    /// </remarks>
    public static string? WhyBehind(Board board, ServiceDefinition role, NodeName node)
    {
        if (role.InClone is not { IsRole: true } || ScoreOf(board, role, node) is not { } score)
        {
            return null;
        }

        ServiceRecord? record = board.Find(role.Name);
        int? best = BestScore(board, role, except: record?.Owner);
        int? usual = record?.Owner is { } owner ? new[] { record.ElectedWith, ScoreOf(board, role, owner) }.Min() : null;
        return score < best || score < usual / 2 ? Behind(score) : null;
    }

    /// <summary>As above, for a move that is needed. Agents also rank replicas that are equally current.</summary>
    public static string? WhyFarBehind(Case @case, NodeName node) =>
        ScoreOf(@case.Board, @case.Definition, node) is { } score && score < @case.Record.ElectedWith / 2
        && WhyBehind(@case.Board, @case.Definition, node) is not null ? Behind(score) : null;

    /// <summary>As above, for a move that can wait. A score may be left from before the start, until the agents have checked.</summary>
    public static string? WhyNotCurrent(Case @case, NodeName node) => WhyBehind(@case.Board, @case.Definition, node)
        ?? (@case.Definition.InClone is { IsRole: true } role && @case.Board.Situation.Attributes is not null
            && @case.Board.Find(CloneMember.InstanceOf(role.Name, node)) is { } instance && instance.Since > @case.Record.Since
            && (@case.Board.Situation.Now - instance.Since).Duration() < AttributeSources.RefreshTimeOf(@case.Definition)
            ? "its instance has only just started" : null);

    /// <summary>Null unless replicas run and their agents would promote none. Agents set the scores in their checks.</summary>
    public static string? WhyNoReplica(Case @case, NodeName primary)
    {
        (Board board, ServiceDefinition role) = (@case.Board, @case.Definition);
        if (role.InClone is not { IsRole: true } || board.Situation.Attributes is null || @case.Record.Checks?.Result != CheckResult.Passed)
        {
            return null;
        }

        NodeName[] replicas =
        [
            .. board.Nodes.Select(node => node.Name).Where(node => node != primary && @case.Membership.IsOnline(node)
                && board.Find(CloneMember.InstanceOf(role.Name.Name, node)) is { State: ServiceState.Started, AwaitsCheck: false }),
        ];
        return replicas.Length == 0 || BestScore(board, role, except: primary) >= 0 ? null
            : $"no replica could be promoted: the promotion score is negative or missing on {string.Join(" and ", replicas)}";
    }

    /// <summary>Adds to the start of a role what its workflow needs to know about the instances.</summary>
    public static ServicePlan Annotate(Case @case, ServicePlan plan)
    {
        (Board board, ServiceDefinition role) = (@case.Board, @case.Definition);
        return role.InClone is not { IsRole: true } || plan.Node is not { } node ? plan : plan with
        {
            // Some agents keep a bonus for a former primary, so a score counts only as far as another has reached it.
            ElectedWith = ScoreOf(board, role, node) is { } score
                ? Math.Min(score, Math.Max(@case.Record.ElectedWith ?? score, BestScore(board, role, except: node) ?? 0)) : null,
            AreInstancesChecked =
                @case.Record is { Owner: null, LastOwner: { } last, Journey: { Intent: not Intent.Start, StartsFailed: 0 } }
                && @case.Membership.IsOnline(last) && (board.Situation.Now - @case.Record.Since).Duration() < CheckLifetime
                && role.CloneAgents.All(resource => resource.InClone is { Notifies: true })
                && !board.Nodes.Any(other => HasFailed(board, role, other.Name) || IsFoundPromoted(board, role, other.Name)
                    || (@case.Membership.IsOnline(other.Name) && board.Attribute(other.Name, AttributeNames.Notices) is null)),
        };
    }

    /// <summary>While a cluster adopts what runs, the primary may be on a node that has not been searched yet.</summary>
    public static string? ReasonToAwaitAdoption(Case @case) =>
        @case is { Definition.InClone: { IsRole: true } role, Record.Journey: not { RequestIds.IsEmpty: false } }
        && SearchBeforeStart.HasNeverRun(@case.Record) && @case.Membership.Nodes.Any(node => node.IsAdopting)
        && FoundPromoted(@case.Board, @case.Definition).Length == 0
            ? @case.Board.Situation.Configuration.InstancesOf(role.Name)
                .Where(instance => @case.Board.Find(instance.Name) is { } record && SearchBeforeStart.HasNeverRun(record))
                .Select(instance => $"waiting for {instance.Name} to start before an instance is promoted").FirstOrDefault()
            : null;

    /// <summary>True if a check on a node has failed. The instance's record may not show that yet.</summary>
    public static bool HasFailed(Board board, ServiceDefinition member, NodeName node) =>
        member.CloneAgents.Any(resource => board.Attribute(node, AttributeNames.Failed + IdOf(resource)) is not null);

    public static bool IsFoundPromoted(Board board, ServiceDefinition member, NodeName node) =>
        member.CloneAgents.Any(resource => board.Attribute(node, AttributeNames.State + IdOf(resource)) == AttributeNames.FoundPromoted);

    public static NodeName[] FoundPromoted(Board board, ServiceDefinition role) =>
        [.. board.Nodes.Select(node => node.Name).Where(node => IsFoundPromoted(board, role, node))];

    private static int? BestScore(Board board, ServiceDefinition role, NodeName? except) => board.Situation.Configuration
        .InstancesOf(role.Name.Name).Select(instance => board.Find(instance.Name))
        .Select(other => other is { State: ServiceState.Started } ? board.NodeOf(other) : null).OfType<NodeName>()
        .Where(other => other != except).Max(other => ScoreOf(board, role, other));

    private static string Behind(int score) =>
        string.Create(CultureInfo.InvariantCulture, $"its promotion score of {score} ranks it as behind");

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
