using Quorate.Contracts.V1;
using Quorate.Executor.Core.Operations;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Responds to searches outside the consumer, which also receives operations and heartbeat responses.</summary>
/// <param name="load">Finds a configuration by its digest; null if this node cannot get or read it.</param>
/// <param name="probe">Probes one service; with true, after stopping its reserved units.</param>
/// <param name="respond">Sends findings.</param>
/// <param name="clock">Limits the wait for a batch.</param>
internal sealed class CopySearches(
    Func<string, CancellationToken, Task<ClusterConfiguration?>> load,
    Func<ServiceDefinition, bool, Task<CopyProbe>> probe,
    Action<IReadOnlyList<CopyFinding>> respond,
    BootClock clock)
{
    /// <summary>Findings are sent together, but a slow monitor delays those of other services no longer than this.</summary>
    private static readonly TimeSpan BatchTimeMax = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly Dictionary<SearchedService, Task> _inProgress = [];

    /// <summary>Starts the searches that are not in progress already.</summary>
    public void Take(SearchRequest request, CancellationToken cancellation)
    {
        lock (_gate)
        {
            SearchedService[] fresh = [.. request.Services.Distinct().Where(searched => !_inProgress.ContainsKey(searched))];
            Task work = Background.RunAsync(() => SearchAsync(request.ConfigurationDigest, fresh, cancellation).SettleAsync());
            Array.ForEach(fresh, searched => _inProgress[searched] = work);
        }
    }

    private async Task SearchAsync(string digest, SearchedService[] services, CancellationToken cancellation)
    {
        try
        {
            ClusterConfiguration? configuration = await load(digest, cancellation);
            List<Task<CopyFinding>> open = [.. services.Select(searched => FindAsync(configuration, searched))];
            Task all = Task.WhenAll(open);
            while (open.Count > 0)
            {
                await clock.WaitAsync(all, BatchTimeMax, cancellation);
                HashSet<Task<CopyFinding>> done = [.. open.Where(finding => finding.IsCompleted)];
                open.RemoveAll(done.Contains);
                if (done.Count > 0)
                {
                    CopyFinding[] findings = await Task.WhenAll(done);
                    Forget(services.IntersectBy(
                        findings.Select(finding => (finding.Service, finding.Epoch)), searched => (searched.Service, searched.Epoch)));
                    respond(findings);
                }
            }
        }
        finally
        {
            Forget(services);
        }
    }

    private async Task<CopyFinding> FindAsync(ClusterConfiguration? configuration, SearchedService searched)
    {
        CopyProbe found = configuration?.FindService(searched.Service) is { } service
            ? await probe(service, searched.StopsUnits)
            : CopyProbe.Failed("the node cannot load the service's configuration");
        return found.ToFinding(searched);
    }

    private void Forget(IEnumerable<SearchedService> services)
    {
        lock (_gate)
        {
            foreach (SearchedService searched in services)
            {
                _inProgress.Remove(searched);
            }
        }
    }
}
