using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Scheduler.Core;
using Quorate.Tests.Simulation.Engine;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Edits;

/// <summary>Misleads the scheduler about an edit. Without a mutation the changes and the rows pass unchanged.</summary>
internal static class EditMutations
{
    public static ImmutableDictionary<ServiceName, ServiceChange> AsPlanned(
        World world, ImmutableDictionary<ServiceName, ServiceChange> changes) =>
        world.Breaks(Mutation.GivenUpIgnored) ? changes.ToImmutableDictionary(pair => pair.Key, pair => pair.Value with { GivenUp = [] })
        : world.Breaks(Mutation.ChangeNotApplied) ? changes.ToImmutableDictionary(pair => pair.Key, pair => Deferred(pair.Value))
        : changes;

    /// <summary>The transaction that stores a rename also takes the owner from the old name.</summary>
    public static async Task ReleaseOldNamesAsync(
        SimulatedCluster cluster, Transaction work, ClusterConfiguration basis, ClusterConfiguration next)
    {
        // In a restored database the judge would object to the write itself.
        if (!cluster.World.Breaks(Mutation.OldNameReleasedFirst) || cluster.Store.WasRestored)
        {
            return;
        }

        ImmutableArray<ServiceDelta> deltas = ConfigurationDelta.Between(basis, next).Services;
        foreach (ServiceDelta old in deltas.Where(delta => delta is { Rename: not null, After: null }))
        {
            if (await work.LockAsync<ServiceRow>(ServiceRow.KeyOf(old.Name)) is { Record.IsSteady: true } row)
            {
                ServiceRecord released =
                    row.Record with { State = ServiceState.Disabled, Owner = null, OwnerIncarnation = null, IsRemoved = true };
                work.Write(ServiceRow.KeyOf(old.Name), new ServiceRow(released, row.Version + 1));
            }
        }
    }

    private static ServiceChange Deferred(ServiceChange change) =>
        change.Kind == ServiceChangeKind.Adjust ? change with { Kind = ServiceChangeKind.Defer } : change;
}
