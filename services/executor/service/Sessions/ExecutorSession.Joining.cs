using System.Threading.Channels;
using Quorate.Contracts;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Service.Clones;
using Quorate.Executor.Service.Health;
using Quorate.Executor.Service.Operations;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Sessions;

/// <remarks>
/// How a node begins. Nobody ordered what runs on it then: a unit that is enabled, a guest or a mount that the machine starts by itself. On another node the same
/// service may have its owner, so it is stopped (rule S9). Source: rgmanager.md 4.2, stop-before-start.
/// </remarks>
internal sealed partial class ExecutorSession
{
    /// <summary>How long the first heartbeat waits for that. A node that comes back must be heard of before somebody cuts its power; the rest goes on beside.</summary>
    private static readonly TimeSpan LookTimeMax = TimeSpan.FromSeconds(3);

    /// <summary>A unit that is just starting is asked again after a pause, so often.</summary>
    private const int LooksMax = 60;

    private const int StrayRequestsMax = 8;

    private static readonly TimeSpan LookPause = TimeSpan.FromSeconds(1);

    /// <summary>Requests to stop unmanaged copies. The scheduler repeats one that is dropped.</summary>
    private readonly Channel<IReadOnlyList<ServiceName>> _strays = Channel.CreateBounded<IReadOnlyList<ServiceName>>(StrayRequestsMax);

    private readonly UnitReserver _reserver;

    /// <summary>True where an operator works on the cluster, and may have started something himself: then the look comes after that.</summary>
    private bool _owesLook;

    private CloneActions? OpenClones()
    {
        if (_greeting.AttributeFile is not { } file)
        {
            return null;
        }

        LocalAttributes empty = LocalAttributes.Empty(_greeting.Node, _greeting.Incarnation);
        AttributeExchange exchange = new(_parts.Disk, file, empty, () => _heartbeats.SendAttributes(), _parts.Clock, _logger);
        LocalInstances instances = new(exchange, _actors, _parts.Guard);
        CloneNotices notices = new(exchange, new(exchange, instances, _parts.Clock, _logger), _parts.Bus, _parts.Clock, _logger);
        return new(exchange, instances, notices, service => _store.Find(service)?.Order);
    }

    private async Task BeginAsync(CancellationToken cancellation)
    {
        _running.Add(_context.Agents.Clones?.RunAsync(Incarnation, cancellation).SettleAsync() ?? Task.CompletedTask);
        _running.Add(_parts.Disk.WatchAsync(_parts.Health, _greeting.StateDirectory, cancellation).SettleAsync());
        _running.Add(new HeuristicsCheck(_parts, _greeting, _lease).RunAsync(cancellation).SettleAsync());
        _running.Add(_reserver.RunAsync(_lease, LoadActiveAsync, _work.Token).SettleAsync());
        _parts.Adoption.Resume();
        if (_parts.Adoption.IsOpen)
        {
            _running.Add(Background.RunAsync(() => ReportAsync(static _ => true).SettleAsync()));
        }
        else if (_greeting is { IsFirst: true, Entries: 0, LeaseDeadlineMilliseconds: 0 })
        {
            Volatile.Write(ref _owesLook, _greeting.OnLeaseLoss == OnLeaseLoss.Maintenance);
            if (!_owesLook)
            {
                Task looking = Background.RunAsync(LookAsync);
                _running.Add(looking);
                await _parts.Clock.WaitAsync(looking, LookTimeMax, cancellation).SettleAsync();
            }
        }

        if (_parts.Settings.StrayCheckInterval is { } interval)
        {
            Diagnostics.StrayWatch watch = new(_parts, _reports, IsManaged, LoadActiveAsync, _heartbeats.SendSurvey);
            _running.Add(watch.RunAsync(interval, _work.Token).SettleAsync());
        }

        await _heartbeats.RunAsync(cancellation);
    }

    private async Task<ClusterConfiguration?> LoadActiveAsync(CancellationToken cancellation) =>
        Lease.IsAdmitted && _lease.NewestAnswer?.ConfigurationDigest is [_, ..] digest && digest.All(char.IsAsciiHexDigitLower)
            ? await LoadAsync(digest, cancellation)
            : null;

    /// <summary>Ends when no service of the cluster runs here that nobody ordered, or with the incarnation's work.</summary>
    private Task LookAsync() => Task.WhenAll(ConfiguredServices().Select(LookAsync)).SettleAsync();

    /// <summary>A guest may have been migrated here by hand, which only the scheduler can tell from a second copy.</summary>
    private Task LookAfterMaintenanceAsync() =>
        Task.WhenAll([ReportAsync(HasGuest), .. ConfiguredServices().Where(service => !HasGuest(service)).Select(LookAsync)]).SettleAsync();

    private static bool HasGuest(ServiceDefinition service) => ProbePlan.Of(service.Tree).Any(run => run.Type == "VirtualDomain");

    private async Task LookAsync(ServiceDefinition service)
    {
        if (ActorUnlessEnding(service.Name) is not { } actor)
        {
            return;
        }

        for (int look = 1; look <= LooksMax && !await actor.StopStrayAsync(service.Tree).WaitAsync(_work.Token); look++)
        {
            await _parts.Clock.DelayAsync(LookPause, _work.Token);
        }
    }

    /// <summary>Reports what runs here instead of stopping it, until the cluster has adopted it or has had it stopped.</summary>
    private async Task ReportAsync(Func<ServiceDefinition, bool> isConcerned)
    {
        HashSet<ServiceName> unmanaged = [.. ConfiguredServices().Where(isConcerned).Select(service => service.Name)];
        bool hadLease;
        do
        {
            ServiceDefinition[] services = [.. ConfiguredServices().Where(service => unmanaged.Contains(service.Name))];
            bool[] runs = await Task.WhenAll(services.Select(IsUnmanagedAsync));
            services = [.. services.Where((_, index) => runs[index])];
            unmanaged = [.. services.Select(service => service.Name)];
            _parts.Adoption.Unmanaged = unmanaged.Count == 0 ? null : [.. unmanaged.Order()];
            _heartbeats.TellAgain();

            // Even a node that runs nothing adopts for one lease, so that the membership records how the cluster was set up.
            hadLease = _lease.Current.IsAdmitted;
            using CancellationTokenSource oneLease = new(_lease.Current.Ttl, _parts.Clock);
            using CancellationTokenSource pause = CancellationTokenSource.CreateLinkedTokenSource(_work.Token, oneLease.Token);
            await StopStraysAsync(services, pause.Token).SettleAsync();
            _work.Token.ThrowIfCancellationRequested();
        }
        while (unmanaged.Count > 0 || !hadLease);

        _parts.Adoption.End();
    }

    /// <summary>Stops the copies that the scheduler rejects, until cancelled. Each is stopped at most once.</summary>
    private async Task StopStraysAsync(IEnumerable<ServiceDefinition> services, CancellationToken cancellation)
    {
        Dictionary<ServiceName, ServiceDefinition> left = services.ToDictionary(service => service.Name);
        while (true)
        {
            IReadOnlyList<ServiceName> names = await _strays.Reader.ReadAsync(cancellation);
            await Task.WhenAll(
                names.Select(name => left.Remove(name, out ServiceDefinition? stray) ? LookAsync(stray) : Task.CompletedTask));
        }
    }

    private async Task<bool> IsUnmanagedAsync(ServiceDefinition service) => ActorUnlessEnding(service.Name) is { MayRun: false }
        && (await FindCopyAsync(service, stopsUnits: false)).Running.Any(found => !(found.MayBeHook && found.SurvivedStop));

    private Task<CopyProbe> FindCopyAsync(ServiceDefinition service, bool stopsUnits) => ActorUnlessEnding(service.Name) is { } actor
        ? actor.FindCopyAsync(service.Tree, stopsUnits).WaitAsync(_work.Token)
        : Task.FromException<CopyProbe>(new OperationCanceledException());

    private IEnumerable<ServiceDefinition> ConfiguredServices() =>
        _parts.Configurations.FindLast(_parts.Settings.ConfigurationFile) is { } last && last.FindNode(_greeting.Node) is not null
            ? last.Services.Where(service => service.IsOwnCopyOn(_greeting.Node))
            : [];

    private ServiceActor? ActorUnlessEnding(ServiceName service)
    {
        lock (_gate)
        {
            return _isEnding ? null : ActorOf(service, journal: null);
        }
    }

    private bool IsManaged(ServiceDefinition service, string resource) =>
        (_actors.TryGetValue(service.Name, out ServiceActor? actor) && actor.MayRun)
        || _context.IsUsedByOthers(service.Name, service.Tree, resource);

    private bool IsMountedForOthers(ServiceName service, string mountPoint) => _actors.Any(other => other.Key != service && other.Value.Uses(mountPoint));

    /// <summary>What an operator did meanwhile is not known: after maintenance everything that may run here is probed (rule S9).</summary>
    private void TakeOnLeaseLoss(OnLeaseLoss before, OnLeaseLoss now)
    {
        _logger.OnLeaseLossChanged(_greeting.Node.Value, now);
        if (before == OnLeaseLoss.Maintenance && Interlocked.Exchange(ref _owesLook, false))
        {
            _running.Add(Background.RunAsync(LookAfterMaintenanceAsync));
        }

        foreach (ServiceActor actor in before == OnLeaseLoss.Maintenance ? _actors.Values : [])
        {
            // One whose queue is full is being worked on, and its next check is due soon after.
            _ = actor.TryProbeAgain();
        }
    }
}
