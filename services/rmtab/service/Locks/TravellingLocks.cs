using System.Collections.Immutable;
using Quorate.Rmtab.Core.Locks;
using Quorate.Rmtab.Service.MountPoints;

namespace Quorate.Rmtab.Service.Locks;

/// <summary>
/// Who holds locks in one exported file system, written down on it for as long as it is here. A node that dies leaves the list of its last look, from which
/// the next owner has the clients reclaim their locks.
/// </summary>
/// <param name="mountPoint">Where it is mounted.</param>
/// <param name="openSystem">Finds the records of this node's statd.</param>
/// <remarks>Source: rgmanager.md 7.6. Not for use by two threads at once. Nothing is thrown: what fails is in the result.</remarks>
internal sealed class TravellingLocks(string mountPoint, Func<StatdDirectory> openSystem)
{
    /// <summary>Whom the last owner left, and nobody told yet to reclaim their locks here; null until its list was read.</summary>
    private ImmutableArray<MonitoredHost>? _untold;

    /// <summary>Writes down who came, and drops who gave up the last lock.</summary>
    public ImmutableArray<RaisedMessage> Keep() => LockRecovery.Try("copy of lock holders", () =>
    {
        using TravellingPlace place = TravellingPlace.Open(mountPoint);
        StatdDirectory system = openSystem();
        StatdDirectory list = place.Records;
        // First: whom only the last owner knew would be dropped else.
        ImmutableArray<MonitoredHost> unnotified = Inherit(list, system);
        ImmutableArray<MonitoredHost> written = list.Read();
        ImmutableArray<MonitoredHost> present = system.Read();
        list.Forget(written.ExceptBy(present.Concat(unnotified).Select(host => host.Name), host => host.Name));
        list.Adopt(system, LockHolders.ToAdopt(written, present));
        list.RaiseNumber(system.ReadNumber());
    });

    /// <summary>The service is up here. Says once who has to hear of it, and under which number.</summary>
    public LockNotice TakeOver()
    {
        LockNotice notice = LockNotice.None;
        ImmutableArray<RaisedMessage> problems = LockRecovery.Try("takeover of lock holders", () =>
        {
            using TravellingPlace place = TravellingPlace.Open(mountPoint);
            StatdDirectory system = openSystem();
            StatdDirectory list = place.Records;
            ImmutableArray<MonitoredHost> hosts = Inherit(list, system);
            if (hosts.IsEmpty)
            {
                return;
            }

            // A restart of lockd makes statd delete the records of clients that this node has served before.
            system.Adopt(list, LockHolders.ToAdopt(system.Read(), hosts));
            uint number = LockHolders.NextStateNumber(system.ReadNumber(), list.ReadNumber());
            system.RaiseNumber(number);
            notice = new LockNotice(hosts, number, []);
            _untold = [];
            // Now and not at the next look: this node may die before, and the next owner has to name a greater one. A disk that refuses keeps nobody from
            // reclaiming locks, and is complained about by that look.
            Complaints.Try(() => list.RaiseNumber(number), static _ => { });
        });
        return notice with { Problems = problems };
    }

    /// <summary>Makes those known to this node whom the last owner knew; does so once.</summary>
    private ImmutableArray<MonitoredHost> Inherit(StatdDirectory list, StatdDirectory system)
    {
        if (_untold is { } known)
        {
            return known;
        }

        ImmutableArray<MonitoredHost> left = list.Read();
        if (!left.IsEmpty)
        {
            system.Create();
            system.Adopt(list, LockHolders.ToAdopt(system.Read(), left));
        }

        _untold = left;
        return left;
    }
}
