using System.Globalization;
using Quorate.Contracts;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Placement.Rules;
using Quorate.Scheduler.Core.Placement.State;

namespace Quorate.Scheduler.Core.Placement.Clones;

/// <summary>Judges the instances of a clone by what their agents report.</summary>
internal static class Promotion
{
    private const int Infinity = 1_000_000;

    /// <summary>How long after a demotion the checks that were made for it still count.</summary>
    private static readonly TimeSpan CheckLifetime = TimeSpan.FromSeconds(2);

    /// <summary>Why the instance on a node may not be promoted; null if it may.</summary>
    public static string? Objection(Candidate candidate)
    {
        (PlacementState state, ServiceDefinition role, NodeName node) = (candidate.State, candidate.Definition, candidate.Node);
        if (role.InClone is not { IsRole: true } || state.Situation.Attributes is null)
        {
            return null;
        }

        NodeName[] promoted = FoundPromoted(state, role);
        if (promoted.Length > 0)
        {
            return promoted.Contains(node) ? null : $"the instance on {promoted[0]} is already promoted";
        }

        NodeName[] current = NodesWith(
            state, role, resource => AttributeNames.UpToDate + resource.Attributes.GetValueOrDefault("drbd_resource"), "1");
        return current.Length > 0 && !current.Contains(node) ? $"its disk is outdated: only {current[0]} has the current data"
            : state.Find(CloneMember.InstanceOf(role.Name.Name, node)) is { IsFrozen: true } ? "its instance is frozen"
            : HasFailed(state, role, node) && state.Attribute(node, AttributeNames.State + IdOf(role.Tree.Children[0])) is null
                ? "its instance has stopped"
            : ScoreOf(state, role, node) switch
            {
                null => "its agent has set no promotion score",
                < 0 and var score => string.Create(CultureInfo.InvariantCulture, $"its promotion score is {score}"),
                _ => null,
            };
    }

    /// <summary>The lowest score of the role's resources on a node; null if one has none.</summary>
    public static int? ScoreOf(PlacementState state, ServiceDefinition role, NodeName node)
    {
        int?[] scores = [.. role.Tree.Children.Select(resource => Parse(state.Attribute(node, AttributeNames.Score + IdOf(resource))))];
        return scores.Contains(null) ? null : scores.Min();
    }

    /// <summary>Why a replica's data may be older than another's; null if its agent does not say so.</summary>
    /// <remarks>
    /// Agents have no common scale, and a primary often outscores every replica. Its own score as a replica is a measure.
    /// </remarks>
    public static string? WhyBehind(PlacementState state, ServiceDefinition role, NodeName node)
    {
        if (role.InClone is not { IsRole: true } || ScoreOf(state, role, node) is not { } score)
        {
            return null;
        }

        ServiceRecord? record = state.Find(role.Name);
        int? best = BestScore(state, role, except: record?.Owner);
        int? usual = record?.Owner is { } owner ? new[] { record.ElectedWith, ScoreOf(state, role, owner) }.Min() : null;
        return score < best || score < usual / 2 ? Behind(score) : null;
    }

    /// <summary>As above, for a move that is needed. Agents also rank replicas that are equally current.</summary>
    public static string? WhyFarBehind(ServiceContext context, NodeName node) =>
        ScoreOf(context.State, context.Definition, node) is { } score && score < context.Record.ElectedWith / 2
        && WhyBehind(context.State, context.Definition, node) is not null ? Behind(score) : null;

    /// <summary>As above, for a move that can wait. A score may be left from before the start, until the agents have checked.</summary>
    public static string? WhyNotCurrent(ServiceContext context, NodeName node) => WhyBehind(context.State, context.Definition, node)
        ?? (context.Definition.InClone is { IsRole: true } role && context.State.Situation.Attributes is not null
            && context.State.Find(CloneMember.InstanceOf(role.Name, node)) is { } instance && instance.Since > context.Record.Since
            && (context.Now - instance.Since).Duration() < AttributeSources.RefreshTimeOf(context.Definition)
            ? "its instance has only just started" : null);

    /// <summary>Null unless replicas run and their agents would promote none. Agents set the scores in their checks.</summary>
    public static string? WhyNoReplica(ServiceContext context, NodeName primary)
    {
        (PlacementState state, ServiceDefinition role) = (context.State, context.Definition);
        if (role.InClone is not { IsRole: true } || state.Situation.Attributes is null
            || context.Record.Checks?.Result != CheckResult.Passed)
        {
            return null;
        }

        NodeName[] replicas =
        [
            .. state.Nodes.Select(node => node.Name).Where(node => node != primary && context.Membership.IsOnline(node)
                && state.Find(CloneMember.InstanceOf(role.Name.Name, node)) is { State: ServiceState.Started, AwaitsCheck: false }),
        ];
        return replicas.Length == 0 || BestScore(state, role, except: primary) >= 0 ? null
            : $"no replica could be promoted: the promotion score is negative or missing on {string.Join(" and ", replicas)}";
    }

    /// <summary>Adds to the start of a role what its workflow needs to know about the instances.</summary>
    public static ServicePlan Annotate(ServiceContext context, ServicePlan plan)
    {
        (PlacementState state, ServiceDefinition role) = (context.State, context.Definition);
        return role.InClone is not { IsRole: true } || plan.Node is not { } node ? plan : plan with
        {
            // Some agents keep a bonus for a former primary, so a score counts only as far as another has reached it.
            ElectedWith = ScoreOf(state, role, node) is { } score
                ? Math.Min(score, Math.Max(context.Record.ElectedWith ?? score, BestScore(state, role, except: node) ?? 0)) : null,
            AreInstancesChecked =
                context.Record is { Owner: null, LastOwner: { } last, Journey: { Intent: not Intent.Start, StartsFailed: 0 } }
                && context.Membership.IsOnline(last) && (state.Situation.Now - context.Record.Since).Duration() < CheckLifetime
                && role.CloneAgents.All(resource => resource.InClone is { Notifies: true })
                && !state.Nodes.Any(other => HasFailed(state, role, other.Name) || IsFoundPromoted(state, role, other.Name)
                    || (context.Membership.IsOnline(other.Name) && state.Attribute(other.Name, AttributeNames.Notices) is null)),
        };
    }

    /// <summary>While a cluster adopts what runs, the primary may be on a node that has not been searched yet.</summary>
    public static string? ReasonToAwaitAdoption(ServiceContext context) =>
        context is { Definition.InClone: { IsRole: true } role, Record.Journey: not { RequestIds.IsEmpty: false } }
        && SearchBeforeStart.HasNeverRun(context.Record) && context.Membership.Nodes.Any(node => node.IsAdopting)
        && FoundPromoted(context.State, context.Definition).Length == 0
            ? context.Configuration.InstancesOf(role.Name)
                .Where(instance => context.State.Find(instance.Name) is { } record && SearchBeforeStart.HasNeverRun(record))
                .Select(instance => $"waiting for {instance.Name} to start before an instance is promoted").FirstOrDefault()
            : null;

    /// <summary>True if a check on a node has failed. The instance's record may not show that yet.</summary>
    public static bool HasFailed(PlacementState state, ServiceDefinition member, NodeName node) =>
        member.CloneAgents.Any(resource => state.Attribute(node, AttributeNames.Failed + IdOf(resource)) is not null);

    public static bool IsFoundPromoted(PlacementState state, ServiceDefinition member, NodeName node) =>
        member.CloneAgents.Any(resource => state.Attribute(node, AttributeNames.State + IdOf(resource)) == AttributeNames.FoundPromoted);

    public static NodeName[] FoundPromoted(PlacementState state, ServiceDefinition role) =>
        [.. state.Nodes.Select(node => node.Name).Where(node => IsFoundPromoted(state, role, node))];

    private static int? BestScore(PlacementState state, ServiceDefinition role, NodeName? except) => state.Configuration
        .InstancesOf(role.Name.Name).Select(instance => state.Find(instance.Name))
        .Select(other => other is { State: ServiceState.Started } ? state.NodeOf(other) : null).OfType<NodeName>()
        .Where(other => other != except).Max(other => ScoreOf(state, role, other));

    private static string Behind(int score) =>
        string.Create(CultureInfo.InvariantCulture, $"its promotion score of {score} ranks it as behind");

    private static string IdOf(ResourceNode resource) => ResourceId.Of(resource.Name);

    private static NodeName[] NodesWith(PlacementState state, ServiceDefinition role, Func<ResourceNode, string> attribute, string value) =>
    [
        .. state.Nodes.Select(node => node.Name)
            .Where(node => role.Tree.Children.Any(resource => state.Attribute(node, attribute(resource)) == value)),
    ];

    private static int? Parse(string? text) => text?.ToUpperInvariant() switch
    {
        "INFINITY" or "+INFINITY" => Infinity,
        "-INFINITY" => -Infinity,
        _ => long.TryParse(text, CultureInfo.InvariantCulture, out long score) ? (int)Math.Clamp(score, -Infinity, Infinity) : null,
    };
}
