using System.Threading.Channels;
using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Service.Leases;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Stops the services that already run when a node joins, or reports them for adoption.</summary>
/// <remarks>
/// The machine may have started a unit, a guest or a mount by itself while another node owns that service (rule S9).
/// Source: rgmanager.md 4.2, stop-before-start.
/// </remarks>
internal sealed class JoinProbe(
    SessionParts parts, GuardReport.Hello greeting, SessionWork work, LeaseKeeper lease, ActorRegistry actors, Action sendInventory)
{
    /// <summary>How often a service is probed while one of its units is starting.</summary>
    private const int ProbesMax = 60;

    private const int StopRequestsMax = 8;

    private static readonly TimeSpan ProbePause = TimeSpan.FromSeconds(1);

    /// <summary>How long the first heartbeat waits for the probes. A returning node must report before it is fenced.</summary>
    private static readonly TimeSpan HeartbeatDelayMax = TimeSpan.FromSeconds(3);

    private readonly Channel<IReadOnlyList<ServiceName>> _stopRequests = Channel.CreateBounded<IReadOnlyList<ServiceName>>(StopRequestsMax);

    /// <summary>True if the node joined in maintenance mode, in which an operator may have started services.</summary>
    private bool _isPostponed;

    /// <summary>Returns when the first heartbeat may be sent. The probes can continue after that.</summary>
    public async Task BeginAsync(CancellationToken cancellation)
    {
        parts.Adoption.Resume();
        if (parts.Adoption.IsOpen)
        {
            work.Start(() => ReportAsync(static _ => true).SettleAsync());
        }
        else if (greeting is { IsFirst: true, Entries: 0, LeaseDeadlineMilliseconds: 0 })
        {
            Volatile.Write(ref _isPostponed, greeting.OnLeaseLoss == OnLeaseLoss.Maintenance);
            if (!_isPostponed)
            {
                Task probing = Background.RunAsync(() => Task.WhenAll(ConfiguredServices().Select(StopAsync)).SettleAsync());
                work.Add(probing);
                await parts.Clock.WaitAsync(probing, HeartbeatDelayMax, cancellation).SettleAsync();
            }
        }
    }

    /// <summary>Runs the probes that maintenance mode has postponed, if any.</summary>
    public void ResumeAfterMaintenance()
    {
        if (Interlocked.Exchange(ref _isPostponed, false))
        {
            // A guest may have been migrated here by hand, which only the scheduler can tell from a second copy.
            work.Start(() => Task.WhenAll(
                [ReportAsync(HasGuest), .. ConfiguredServices().Where(service => !HasGuest(service)).Select(StopAsync)]).SettleAsync());
        }
    }

    /// <summary>Has reported copies stopped. The scheduler repeats a request that is dropped.</summary>
    public void RequestStop(IReadOnlyList<ServiceName> services) => _stopRequests.Writer.TryWrite(services);

    private static bool HasGuest(ServiceDefinition service) => ProbePlan.Of(service.Tree).Any(run => run.Type == "VirtualDomain");

    private async Task StopAsync(ServiceDefinition service)
    {
        if (actors.GetUnlessEnding(service.Name) is not { } actor)
        {
            return;
        }

        for (int probe = 1; probe <= ProbesMax && !await actor.StopStrayAsync(service.Tree).WaitAsync(work.Token); probe++)
        {
            await parts.Clock.DelayAsync(ProbePause, work.Token);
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
            parts.Adoption.Unmanaged = unmanaged.Count == 0 ? null : [.. unmanaged.Order()];
            sendInventory();

            // Even a node that runs nothing adopts for one lease, so that the membership records how the cluster was set up.
            hadLease = lease.Current.IsAdmitted;
            using CancellationTokenSource oneLease = new(lease.Current.Ttl, parts.Clock);
            using CancellationTokenSource pause = CancellationTokenSource.CreateLinkedTokenSource(work.Token, oneLease.Token);
            await ServeStopRequestsAsync(services, pause.Token).SettleAsync();
            work.Token.ThrowIfCancellationRequested();
        }
        while (unmanaged.Count > 0 || !hadLease);

        parts.Adoption.End();
    }

    /// <summary>Stops the copies that the scheduler rejects, until cancelled. Each is stopped at most once.</summary>
    private async Task ServeStopRequestsAsync(IEnumerable<ServiceDefinition> services, CancellationToken cancellation)
    {
        Dictionary<ServiceName, ServiceDefinition> left = services.ToDictionary(service => service.Name);
        while (true)
        {
            IReadOnlyList<ServiceName> names = await _stopRequests.Reader.ReadAsync(cancellation);
            await Task.WhenAll(
                names.Select(name => left.Remove(name, out ServiceDefinition? stray) ? StopAsync(stray) : Task.CompletedTask));
        }
    }

    private async Task<bool> IsUnmanagedAsync(ServiceDefinition service) =>
        actors.GetUnlessEnding(service.Name) is { Service.MayRun: false }
        && (await actors.FindCopyAsync(service, stopsUnits: false)).Running.Any(found => !(found.MayBeHook && found.SurvivedStop));

    private IEnumerable<ServiceDefinition> ConfiguredServices() =>
        parts.Configurations.FindLast(parts.Settings.ConfigurationFile) is { } last && last.FindNode(greeting.Node) is not null
            ? last.Services.Where(service => service.IsOwnCopyOn(greeting.Node))
            : [];
}
