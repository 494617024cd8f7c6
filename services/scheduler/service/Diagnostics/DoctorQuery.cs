using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Settings;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Status;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>Collects the facts for <see cref="Doctor"/>. Concurrent callers share a run, which bounds the load on the devices.</summary>
internal sealed class DoctorQuery(
    StatusQuery status, ConfigurationHolder configuration, NodeInspections nodes, FenceChecks fencing, Simulation simulation,
    UnitOfWorkFactory units, ServiceCache cache, QuorateOptions options, IHostApplicationLifetime lifetime)
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private Task<DoctorView>? _run;

    public Task<DoctorView> RunAsync(CancellationToken ct)
    {
        lock (_gate)
        {
            _run = _run is { IsCompleted: false } ? _run : ExamineAsync(lifetime.ApplicationStopping);
            return _run.WaitAsync(ct);
        }
    }

    private async Task<DoctorView> ExamineAsync(CancellationToken ct)
    {
        ClusterConfiguration current = RideThrough.WithDefault(configuration.Current, options.RideThroughSeconds);
        ClusterView cluster = await status.ReadAsync(ct);
        if (cluster.ControlPlane?.Database.State == ComponentState.Unreachable)
        {
            return Doctor.Examine(current, cluster, [], null);
        }

        NodeView[] online = [.. cluster.Nodes.Where(node => node.State == NodeState.Online)];
        InspectNode query = new() { Id = NodeInspections.NewId(), ConfigurationDigest = current.Digest };
        Task<NodeInspection?[]> inspections = Task.WhenAll(online.Select(node => nodes.AskAsync(node, query, CheckTimeout, ct)));

        // An unconfirmed state means that no quorum replica would respond, and is itself a critical finding.
        bool checksDevices = cluster.Freshness == Freshness.Fresh && current.Nodes.Any(node => node.HasFenceDevice);
        Task<IReadOnlyList<FenceDeviceStatus>?> devices = checksDevices
            ? fencing.RunAsync(CheckTimeout, ct)
            : Task.FromResult<IReadOnlyList<FenceDeviceStatus>?>([]);
        List<SimulationView?> losses = [];
        foreach (NodeView node in online)
        {
            losses.Add((await simulation.RunAsync(new SimulationRequest([node.Name.Value], null, null, null, null), ct)).View);
        }

        NodeInspection?[] responses = await inspections;
        NodeEvidence[] evidence = [.. online.Select((node, index) => new NodeEvidence(node, responses[index], losses[index]))];
        IReadOnlyList<StoredService> rows = await units.Create().RunAsync((work, token) => cache.ReadAllAsync(work, _ => { }, token), ct);
        return DrillFindings.AddTo(Doctor.Examine(current, cluster, evidence, await devices), current, rows.Select(row => row.Record));
    }
}
