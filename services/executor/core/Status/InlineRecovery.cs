using System.Collections.Immutable;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Status;

/// <summary>
/// What a failed check of one resource leads to on its node: nothing yet, a repair of the resource or of its subtree, or the recovery
/// of the whole service, which the scheduler decides. Pure; what it has counted lives as long as the service runs.
/// </summary>
/// <remarks>Source: rgmanager.md 1.6, 2.7 and 2.8; scenarios 9, 12, 13, 14 and 16.</remarks>
public sealed record InlineRecovery
{
    private const string Root = "0";

    /// <summary>Marks the path whose tolerated failures are counted, beside those whose restarts are.</summary>
    private const char Tolerated = '#';

    private readonly ResourceNode _tree;

    private InlineRecovery(ResourceNode tree) => _tree = tree;

    /// <summary>When which subtree was restarted, or which resource's failure was tolerated, by its path and newest last; at most the windows' sizes.</summary>
    private ImmutableDictionary<string, ImmutableArray<long>> Times { get; init; } = ImmutableDictionary<string, ImmutableArray<long>>.Empty;

    /// <summary>Paths of the non-critical subtrees that were left stopped.</summary>
    public ImmutableSortedSet<string> Quiesced { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>True while something of the service is left stopped.</summary>
    public bool IsPartial => !Quiesced.IsEmpty;

    /// <summary>For a service that was just started: nothing has failed.</summary>
    public static InlineRecovery Of(ResourceNode tree) => new(tree);

    /// <summary>The roots of what was left stopped, as <c>type:name</c>.</summary>
    public ImmutableArray<string> LeftStopped => [.. Places(new Place(_tree, Root)).Where(place => Quiesced.Contains(place.Path)).Select(place => place.Node.Label).Distinct()];

    /// <summary>Every resource that was left stopped, those below the roots too, as <c>type:name</c>.</summary>
    public ImmutableHashSet<string> NotExpected =>
        [.. Places(new Place(_tree, Root)).Where(place => Quiesced.Contains(place.Path)).SelectMany(place => ResourceOrder.Start(place.Node)).Select(node => node.Label)];

    /// <summary>The same for a service of which some was left stopped before; what is not in its tree, or is critical now, is expected to run.</summary>
    /// <param name="labels">As <see cref="LeftStopped"/> gave them, perhaps for an older tree.</param>
    public InlineRecovery Without(IReadOnlyCollection<string> labels) => this with
    {
        Quiesced = [.. Places(new Place(_tree, Root)).Where(place => place.Node.Independence == Independence.NonCritical && labels.Contains(place.Node.Label)).Select(place => place.Path)],
    };

    /// <summary>The same with these subtrees left stopped too, even if they are critical, as an added resource that failed is.</summary>
    /// <param name="labels">Their roots, as <c>type:name</c>.</param>
    public InlineRecovery LeavingOut(IReadOnlyCollection<string> labels) => this with
    {
        Quiesced = Quiesced.Union(
            Places(new Place(_tree, Root)).Where(place => labels.Contains(place.Node.Label)).Select(place => place.Path)),
    };

    /// <summary>True when the resource at a step belongs to a subtree that was left stopped: it is not checked.</summary>
    /// <param name="step">Its place in start order, from 0.</param>
    public bool IsQuiesced(int step) => Quiesced.Count > 0 && WayTo(step).Any(place => Quiesced.Contains(place.Path));

    /// <summary>False if the service can run without the resource at a step.</summary>
    internal bool IsCritical(int step) => WayTo(step).All(place => place.Node.Independence != Independence.NonCritical);

    /// <summary>False if a subtree around the resource is not critical, or is restarted without limit.</summary>
    internal bool CanFailService(int step) =>
        IsCritical(step) && WayTo(step).All(place => place.Node is { Independence: Independence.None } or { InlineRestarts: not null });

    /// <summary>What a failed check leads to.</summary>
    /// <param name="step">The resource's place in start order, from 0.</param>
    /// <param name="now">Milliseconds of CLOCK_BOOTTIME.</param>
    /// <param name="needsAnotherNode">True skips the restarts on this node, if the failure of the service would follow them.</param>
    /// <returns>The step, and the counts as they are then.</returns>
    public (InlineStep Step, InlineRecovery Next) Failed(int step, long now, bool needsAnotherNode = false)
    {
        ImmutableArray<Place> way = WayTo(step);
        Place failed = way[^1];
        if (failed.Node.ToleratedFailures is { } tolerated && Within(failed.Path + Tolerated, tolerated, now) is { Length: var count } && count < tolerated.Max)
        {
            return (new InlineStep.Tolerate(count + 1, tolerated.Max), Count(failed.Path + Tolerated, tolerated, now));
        }

        if (needsAnotherNode && CanFailService(step))
        {
            return (new InlineStep.Fail("a restart on this node is not expected to help"), this);
        }

        bool canRecover = failed.Node.Actions.Any(action => action.Name == "recover")
            && BooleanText.Parse(failed.Node.Attributes.GetValueOrDefault("allow_recover", "1")) != false;
        return canRecover ? (new InlineStep.Recover(failed.Node), this) : FailedAfterRecover(step, now);
    }

    /// <summary>
    /// The same once the resource's own <c>recover</c> has failed, or where it has none. A subtree that was restarted too often has failed, and the next one
    /// around it is asked.
    /// </summary>
    public (InlineStep Step, InlineRecovery Next) FailedAfterRecover(int step, long now)
    {
        InlineRecovery next = this;
        string why = ""; // the failure of an ordinary resource needs no explanation
        foreach (Place subtree in WayTo(step).Where(place => place.Node.Independence != Independence.None).Reverse())
        {
            if (subtree.Node.InlineRestarts is { } window && next.Within(subtree.Path, window, now) is { Length: var restarts })
            {
                if (restarts < window.Max)
                {
                    return (new InlineStep.Restart(subtree.Node, restarts + 1, window.Max), next.Anew(subtree).Count(subtree.Path, window, now));
                }

                why = $"{subtree.Node.Label} was restarted {window.Max} times within {window.Within.TotalSeconds} s";
                next = next with { Times = next.Times.Remove(subtree.Path) };
            }
            else if (subtree.Node.Independence != Independence.NonCritical)
            {
                return (new InlineStep.Restart(subtree.Node, 0, 0), next.Anew(subtree));
            }

            if (subtree.Node.Independence == Independence.NonCritical)
            {
                return (new InlineStep.Quiesce(subtree.Node), next with { Quiesced = next.Quiesced.Add(subtree.Path) });
            }
        }

        return next.RestartFrom(step, now) ?? (new InlineStep.Fail(why), next);
    }

    /// <summary>With <c>recovery="restart-from-failed"</c>, restarts a resource and those after it. Null for any other policy.</summary>
    private (InlineStep Step, InlineRecovery Next)? RestartFrom(int step, long now)
    {
        if (FailedTail.Restarts(_tree) is not { } window)
        {
            return null;
        }

        step = CheckedBy(step);
        int restarts = Within(Root, window, now).Length;
        return window.Max > 0 && restarts >= window.Max
            ? (new InlineStep.Fail($"its resources were restarted {window.Max} times"), this)
            : (new InlineStep.Restart(FailedTail.Of(_tree, step, IsQuiesced), restarts + 1, window.Max),
                window.Max > 0 ? Count(Root, window, now) : this);
    }

    /// <summary>A request check stands for its parent. At the top level, it stands for all programs of the service.</summary>
    private int CheckedBy(int step)
    {
        List<ResourceNode> order = [.. ResourceOrder.Start(_tree)];
        return !RequestCheck.Is(order[step]) ? step
            : WayTo(step) is [_, .., var parent, _] ? order.FindIndex(node => ReferenceEquals(node, parent.Node))
            : order.FindIndex(node => ResourceUse.RoleOf(node) == ResourceRole.Program);
    }

    /// <summary>The same once a subtree that is not critical could not be started again: it is left stopped. Null for any other subtree.</summary>
    /// <param name="step">The resource whose check had failed.</param>
    /// <param name="subtree">What was to be started again.</param>
    public InlineRecovery? NotStartedAgain(int step, ResourceNode subtree) =>
        subtree.Independence == Independence.NonCritical ? this with { Quiesced = Quiesced.Add(WayTo(step).First(place => ReferenceEquals(place.Node, subtree)).Path) } : null;

    /// <summary>What an operator's restart of a resource covers: all that start after it, within its independent subtree.</summary>
    /// <param name="step">The resource's place in start order, from 0.</param>
    public ResourceNode RestartedWith(int step)
    {
        string within = WayTo(step).LastOrDefault(place => place.Node.Independence != Independence.None).Path ?? Root;
        return FailedTail.Of(_tree, step, other => IsQuiesced(other) || WayTo(other).All(place => place.Path != within));
    }

    /// <summary>A subtree as it is started again: without what was left stopped in it.</summary>
    public ResourceNode Remaining(ResourceNode subtree) =>
        !Quiesced.IsEmpty
        && Places(new Place(_tree, Root)).FirstOrDefault(at => ReferenceEquals(at.Node, subtree)) is { Path: not null } place
            ? Remaining(place)
            : subtree;

    private ResourceNode Remaining(Place at) => at.Node with
    {
        Children = [.. at.Node.Children.Select((child, index) => new Place(child, $"{at.Path}.{index}")).Where(child => !Quiesced.Contains(child.Path)).Select(Remaining)],
    };

    /// <summary>The subtrees that were left stopped, in start order, each with the state once it and those before it run again.</summary>
    public ImmutableArray<(ResourceNode Subtree, InlineRecovery Next)> Convalesce()
    {
        ImmutableArray<(ResourceNode, InlineRecovery)>.Builder steps = ImmutableArray.CreateBuilder<(ResourceNode, InlineRecovery)>();
        InlineRecovery next = this;
        foreach (Place place in Enumerable.Range(0, ResourceOrder.Start(_tree).Length).Select(step => WayTo(step)[^1]).Where(place => Quiesced.Contains(place.Path)))
        {
            next = next with { Quiesced = next.Quiesced.Remove(place.Path), Times = next.Times.Remove(place.Path) };
            steps.Add((place.Node, next));
        }

        return steps.ToImmutable();
    }

    /// <summary>What is started again has not failed yet: nothing that was tolerated in it counts any more.</summary>
    private InlineRecovery Anew(Place subtree) => this with
    {
        Times = Times.RemoveRange(Times.Keys.Where(path => path.EndsWith(Tolerated) && $"{path.TrimEnd(Tolerated)}.".StartsWith($"{subtree.Path}.", StringComparison.Ordinal))),
    };

    private ImmutableArray<long> Within(string path, FailureWindow window, long now) =>
        [.. Times.GetValueOrDefault(path, []).Where(time => now - time < (long)window.Within.TotalMilliseconds)];

    private InlineRecovery Count(string path, FailureWindow window, long now) =>
        this with { Times = Times.SetItem(path, Within(path, window, now).Add(now)) };

    /// <summary>From the root to the resource at a step. A shared resource stands in several places, and each has a way of its own.</summary>
    private ImmutableArray<Place> WayTo(int step)
    {
        ResourceNode sought = ResourceOrder.Start(_tree)[step];
        Stack<Place> way = new();
        return Find(new Place(_tree, Root), sought, way) ? [.. way.Reverse()] : throw new ArgumentOutOfRangeException(nameof(step), step, "no resource of this tree");
    }

    private static IEnumerable<Place> Places(Place at) =>
        at.Node.Children.SelectMany((child, index) => Places(new Place(child, $"{at.Path}.{index}"))).Prepend(at);

    private static bool Find(Place at, ResourceNode sought, Stack<Place> way)
    {
        way.Push(at);
        if (ReferenceEquals(at.Node, sought))
        {
            return true;
        }

        for (int index = 0; index < at.Node.Children.Length; index++)
        {
            if (Find(new Place(at.Node.Children[index], $"{at.Path}.{index}"), sought, way))
            {
                return true;
            }
        }

        way.Pop();
        return false;
    }

    private readonly record struct Place(ResourceNode Node, string Path);
}
