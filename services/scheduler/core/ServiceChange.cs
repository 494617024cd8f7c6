using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Holdings;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Core;

/// <summary>What the configuration in force wants of a service that runs by an older one.</summary>
/// <remarks>
/// Derived from what runs and what is in force, never from the order to change: whatever was lost, interrupted or frozen in between, the
/// next look finds it again (rule S13). Source: rgmanager.md 2.9; scenarios 18 to 21.
/// </remarks>
/// <param name="Kind">What has to happen.</param>
/// <param name="Down">What of it stops, as <c>type:name</c>: until then nobody may start these (they may have moved to another service).</param>
/// <param name="Up">What of it starts that did not run so: nobody else who still has to stop these may hold them by then.</param>
/// <param name="Reason">Why, as a sentence continues after the service's name.</param>
public sealed record ServiceChange(ServiceChangeKind Kind, ImmutableSortedSet<string> Down, ImmutableSortedSet<string> Up, string Reason)
{
    /// <summary>What it holds by its older configuration and not by the active one.</summary>
    internal ImmutableArray<Holding> GivenUp { get; init; } = [.. Down.Select(Holding.Named)];

    /// <summary>The configuration by which it runs, or ran last.</summary>
    internal ClusterConfiguration? Before { get; init; }

    /// <summary>For a removed service: set if an added service is this one under another name.</summary>
    public PureRename? Rename { get; init; }

    /// <summary>True if its resources only get new names or spellings, and keep running.</summary>
    public bool KeepsResources { get; init; }

    /// <summary>Finds what two configurations mean for a service that runs by the first of them; null for nothing.</summary>
    /// <param name="record">The service.</param>
    /// <param name="before">The configuration by which it runs.</param>
    /// <param name="after">The one in force.</param>
    /// <param name="delta">What lies between them.</param>
    public static ServiceChange? Of(ServiceRecord record, ClusterConfiguration before, ClusterConfiguration after, ConfigurationDelta delta)
    {
        if (record is { RunsBy: null, DefinedBy: not null } && (delta.Find(record.Name)?.Rename?.NewName ?? record.Name) == record.Name)
        {
            return null;
        }

        ServiceChange? change = Between(before, after, delta, record.Name)
            // What has stopped for one configuration is still to start when the next one is as the first was.
            ?? (record.PrunedFor is null
                ? null
                : new(ServiceChangeKind.Adjust, [], [], "restarting resources that were stopped for a superseded configuration"));
        if (delta.Find(record.Name) is not { Before: not null } found)
        {
            return change is null ? null : change with { Before = before };
        }

        ImmutableArray<Holding> kept = after.Holdings.Of(record.Name);
        ImmutableArray<Holding> givenUp = before.Holdings.Of(record.Name).RemoveAll(held => kept.Any(held.IsLike));
        change ??= givenUp.IsEmpty ? null : new(ServiceChangeKind.Defer, [], [], found.Reason);
        if (change is null)
        {
            return null;
        }

        change = change with { Before = before, GivenUp = givenUp };
        return found.Rename is not { } rename ? change
            : rename.NewName == record.Name ? AsRename(change, record, rename.Obstacle, after)
            // A renamed guest that cannot be handed over is stopped; left running, it could never start under its new name.
            : change with { Rename = rename, Kind = record.Owner is null ? change.Kind : ServiceChangeKind.Stop };
    }

    /// <summary>An executor refuses a rename if its agents do not find their resources under the new names.</summary>
    private static ServiceChange AsRename(ServiceChange change, ServiceRecord record, string? obstacle, ClusterConfiguration after)
    {
        if (record is not { State: ServiceState.Started, PrunedFor: null })
        {
            return change;
        }

        obstacle ??= record.RefusedFor == after.Digest ? $"{record.Owner} refused to rename them"
            : record is { IsPartial: true } or { NotStarted: not null } ? "some of its resources are stopped"
            : null;
        return obstacle is null
            ? new(ServiceChangeKind.Adjust, [], [], "it keeps running; only names change") { Before = change.Before, KeepsResources = true }
            : change with { Reason = $"{change.Reason}; renamed resources restart because {obstacle}" };
    }

    private static ServiceChange? Between(ClusterConfiguration before, ClusterConfiguration after, ConfigurationDelta delta, ServiceName service)
    {
        if (delta.Find(service) is not { } found)
        {
            bool isAlike = before.FindService(service) is not { } old || after.FindService(service) is not { } present
                || TreeLikeness.AreAlike(old.Tree, present.Tree);
            return isAlike
                ? null
                : new ServiceChange(ServiceChangeKind.Adjust, [], [], "it keeps running; its monitoring or recovery settings change");
        }

        ImmutableSortedSet<string> down = [.. found.Down.Select(operation => operation.Node.Label)];
        ImmutableSortedSet<string> up = Gains(found, delta);
        return found.Kind switch
        {
            ServiceDeltaKind.Removed => new ServiceChange(found.IsLeftRunning ? ServiceChangeKind.Release : ServiceChangeKind.Stop, down, up, found.Reason),
            ServiceDeltaKind.Replaced when found is { Down.IsEmpty: true, Up.IsEmpty: true } => null,
            ServiceDeltaKind.Replaced => new ServiceChange(ServiceChangeKind.Replace, down, up, found.Reason),
            ServiceDeltaKind.Adjusted => new ServiceChange(ServiceChangeKind.Adjust, down, up, found.Reason),
            _ => null,
        };
    }

    /// <summary>
    /// What of it starts that it did not have. One that is replaced starts all of its resources anew, and those that are as they were it may go on
    /// sharing with whoever has them too.
    /// </summary>
    private static ImmutableSortedSet<string> Gains(ServiceDelta found, ConfigurationDelta delta)
    {
        HashSet<string> had = found is { Kind: ServiceDeltaKind.Replaced, Before: { } before } ? [.. ResourceOrder.Start(before.Tree).Select(node => node.Label)] : [];
        return
        [
            .. found.Up.Where(operation => operation.Kind == OperationKind.Start && (delta.Of(operation.Node).NeedsStart || !had.Contains(operation.Node.Label)))
                .Select(operation => operation.Node.Label),
        ];
    }
}
