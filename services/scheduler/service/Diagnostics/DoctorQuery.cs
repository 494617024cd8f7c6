using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Settings;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Standbys;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Findings;
using Quorate.Scheduler.Service.Maintenance;
using Quorate.Scheduler.Service.Status;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>Collects the facts for <see cref="Doctor"/>. Concurrent callers share a run, which bounds the load on the devices.</summary>
internal sealed class DoctorQuery(
    StatusQuery status, ConfigurationHolder configuration, NodeInspections nodes, FenceChecks fencing, Simulation simulation,
    UnitOfWorkFactory units, ServiceCache cache, FindingStore store, QuorateOptions options, TimeProvider time,
    IHostApplicationLifetime lifetime)
{
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromSeconds(2);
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

    /// <summary>Updates the stored outcomes of the nodes' losses, without asking a node. Returns the time of the simulations.</summary>
    public async Task<TimeSpan> SimulateAgainAsync(Examination stored, CancellationToken ct)
    {
        ClusterView cluster = await status.ReadAsync(ct);
        long began = time.GetTimestamp();
        NodeEvidence[] losses = await SimulateAsync(cluster, ct);
        TimeSpan duration = time.GetElapsedTime(began);
        // An operator may have run doctor meanwhile.
        stored = SchedulerJson.TryParse<Examination>((await store.ReadAllAsync(ct)).GetValueOrDefault(FindingStore.Examined)) ?? stored;
        NodeEvidence[] evidence = [.. losses.Select(one => one with { Inspection = stored.Nodes.GetValueOrDefault(one.Node.Name.Value) })];
        IEnumerable<FindingView> findings = stored.Findings.Where(finding => finding.Check != Examination.NodeLoss).Concat(
            Doctor.OfEvidence(configuration.Current, cluster, evidence, stored.DevicesIn(cluster))
                .Where(one => one.Check == Examination.NodeLoss));
        await store.WriteAsync(
            FindingStore.Examined,
            stored with { Digest = Examination.DigestOf(cluster), Findings = [.. findings.Where(Severity.IsProblem)] }, ct);
        return duration;
    }

    private async Task<NodeEvidence[]> SimulateAsync(ClusterView cluster, CancellationToken ct)
    {
        List<NodeEvidence> losses = [];
        foreach (NodeView node in cluster.Nodes.Where(node => node.State == NodeState.Online))
        {
            SimulationRequest request = new([node.Name.Value], null, null, null, null);
            losses.Add(new(node, Inspection: null, (await simulation.RunAsync(request, ct)).View));
        }

        return [.. losses];
    }

    private async Task<NodeEvidence> InspectAsync(NodeView node, InspectNode query, CancellationToken ct)
    {
        DateTimeOffset asked = time.GetUtcNow();
        NodeInspection? response = await nodes.AskAsync(node, query, CheckTimeout, ct);
        return new(node, response, Loss: null) { ClockOffset = ClockDifference.Offset(response?.Clock ?? asked, asked, time.GetUtcNow()) };
    }

    /// <summary>The caller gets its report also from a database that takes no writes.</summary>
    private async Task TrySaveAsync(
        ClusterView cluster, NodeEvidence[] evidence, IReadOnlyList<FenceDeviceStatus>? devices, CancellationToken ct)
    {
        string digest = Examination.DigestOf(cluster);
        Examination examination = new(time.GetUtcNow())
        {
            Digest = digest, InspectedDigest = digest, Devices = devices,
            Nodes = evidence.ToDictionary(one => one.Node.Name.Value, one => WithoutStandby(one.Inspection)),
            Findings = [.. Doctor.OfEvidence(configuration.Current, cluster, evidence, devices).Where(Severity.IsProblem)],
        };
        StandbyView[] standbys = [.. new StandbyExamination(configuration.Current, cluster, evidence).Readiness(examination.InspectedAt)];
        await Task.WhenAll(store.WriteAsync(FindingStore.Examined, examination, ct), store.WriteAsync(FindingStore.Standbys, standbys, ct))
            .WaitAsync(SaveTimeout, time, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        static NodeInspection? WithoutStandby(NodeInspection? response) =>
            response is null ? null : response with { Dependencies = null, Verifications = null, PlainUnits = null };
    }

    private async Task<DoctorView> ExamineAsync(CancellationToken ct)
    {
        ClusterConfiguration current = RideThrough.WithDefault(configuration.Current, options.RideThroughSeconds);
        ClusterView cluster = await status.ReadAsync(ct);
        if (cluster.ControlPlane?.Database.State == ComponentState.Unreachable)
        {
            return Doctor.Examine(current, cluster, [], null);
        }

        RollSaga roll = await units.Create().RunAsync((work, token) => RollStore.ReadAsync(work, locks: false, token), ct);
        cluster = cluster with { IsRolling = roll is { IsPaused: false, Roll.EndedAt: null } };
        NodeView[] online = [.. cluster.Nodes.Where(node => node.State == NodeState.Online)];
        InspectNode query = new() { Id = NodeInspections.NewId(), ConfigurationDigest = current.Digest, ComparedDigest = current.Digest };
        Task<NodeEvidence[]> inspections = Task.WhenAll(online.Select(node => InspectAsync(node, query, ct)));

        // An unconfirmed state means that no quorum replica would respond, and is itself a critical finding.
        bool checksDevices = cluster.Freshness == Freshness.Fresh && current.Nodes.Any(node => node.HasFenceDevice);
        Task<IReadOnlyList<FenceDeviceStatus>?> devices = checksDevices
            ? fencing.RunAsync(CheckTimeout, ct)
            : Task.FromResult<IReadOnlyList<FenceDeviceStatus>?>([]);
        NodeEvidence[] evidence =
            [.. (await SimulateAsync(cluster, ct)).Zip(await inspections, (lost, inspected) => inspected with { Loss = lost.Loss })];
        await TrySaveAsync(cluster, evidence, await devices, ct);
        IReadOnlyList<StoredService> rows = await units.Create().RunAsync((work, token) => cache.ReadAllAsync(work, _ => { }, token), ct);
        return DrillFindings.AddTo(Doctor.Examine(current, cluster, evidence, await devices), current, rows.Select(row => row.Record));
    }
}
