using System.Data.Common;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Core.Diagnostics;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>The diagnostic views of a service, for HTTP and the bus. Each is null for an unknown service.</summary>
internal sealed class ServiceDiagnostics(
    IDatabase database, ClusterQueries queries, PlacementQueries placement, NodeInspections nodes, ConfigurationHolder configuration)
{
    public const int RunsDefault = 20;

    private const int TransitionsMax = 1000;
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Reads only the database, so that no node can delay it.</summary>
    public async Task<PlacementView?> WhyAsync(ServiceName name, CancellationToken ct)
    {
        ClusterView cluster = await queries.ClusterAsync(ct);
        if (CloneSummary.MembersOf(cluster.Services, name) is [_, ..] members && CloneSummary.Find(cluster.Services, name) is { } clone)
        {
            return await WhyAsync(CloneSummary.Deciding(members).Name, ct) is { } member
                ? member with { Service = clone, Member = member.Service } : null;
        }

        if (cluster.Services.FirstOrDefault(service => service.Name == name) is not { } view
            || await placement.WhyAsync(view, ct) is not { } why)
        {
            return null;
        }

        IReadOnlyList<TransitionView> history = await queries.HistoryAsync(name, TransitionsMax, long.MaxValue, ct);
        await using DbConnection connection = await database.OpenAsync(ct);
        return await ServiceStore.ReadAsync(connection, name, ct) is not { } stored ? null : why with
        {
            Diagnosis = ServiceDiagnosis.Of(stored.Record, cluster, await FailuresAsync(connection, name, ct), history, why.Action),
        };
    }

    public async Task<ServiceResourcesView?> ResourcesAsync(ServiceName name, CancellationToken ct)
    {
        ClusterView cluster = await queries.ClusterAsync(ct);
        if (CloneSummary.MembersOf(cluster.Services, name) is [_, ..] members && CloneSummary.Find(cluster.Services, name) is { } clone)
        {
            return new() { Service = clone, Resources = [], Members = members };
        }

        if (cluster.Services.FirstOrDefault(service => service.Name == name) is not { } view)
        {
            return null;
        }

        NodeName? host = view.Owner ?? (view.Flags.Contains("held") ? view.LastOwner : null);
        IReadOnlyList<ResourceStatus>? states = cluster.Nodes.FirstOrDefault(node => node.Name == host) is { } owner
            ? (await AskAsync(owner, name, ct))?.Resources
            : null;
        bool isStopped = host is null ? !view.Flags.Contains("unreadable") : states is not null && view.State == ServiceState.Starting;
        await using DbConnection connection = await database.OpenAsync(ct);
        IReadOnlyList<AgentRun> failures = await FailuresAsync(connection, name, ct);
        ILookup<string, (string Action, long Count)> counts = await AgentRunStore.CountAsync(connection, name, ct);
        return new ServiceResourcesView
        {
            Service = view,
            Resources = configuration.Current.FindService(name) is { } definition
                ? [.. ResourceTree.Of(definition.Tree, states ?? [], isStopped ? "stopped" : "unknown", failures, counts)]
                : [],
            Warning = host is not null && states is null ? $"Resource states are unknown: {host} does not respond." : null,
        };
    }

    public async Task<ServiceLogsView?> LogsAsync(ServiceName name, int last, CancellationToken ct)
    {
        ClusterView cluster = await queries.ClusterAsync(ct);
        if (CloneSummary.MembersOf(cluster.Services, name) is [_, ..] members)
        {
            ServiceLogsView?[] logs = await Task.WhenAll(members.Select(member => LogsAsync(member.Name, last, ct)));
            return new() { Service = name, Runs = [.. logs.SelectMany(each => each?.Runs ?? []).OrderBy(run => run.At).TakeLast(last)] };
        }

        if (cluster.Services.FirstOrDefault(service => service.Name == name) is not { } view)
        {
            return null;
        }

        // The responses carry output that would otherwise arrive with the next inventory.
        NodeInspection?[] responses = await Task.WhenAll(
            from node in cluster.Nodes
            where node.Name == view.Owner || node.Name == view.LastOwner
            select nodes.AskAsync(node, new() { Id = NodeInspections.NewId(), Service = name, WantsOutput = true }, 2 * NodeTimeout, ct));
        await using DbConnection connection = await database.OpenAsync(ct);
        IReadOnlyList<AgentRun> stored = await AgentRunStore.ReadAsync(connection, name, last, onlyFailures: false, ct);
        return new() { Service = name, Runs = [.. stored.Concat(responses.SelectMany(each => each?.Output ?? [])).TakeLast(last)] };
    }

    private static Task<IReadOnlyList<AgentRun>> FailuresAsync(DbConnection connection, ServiceName name, CancellationToken ct) =>
        AgentRunStore.ReadAsync(connection, name, AgentRunStore.RunsMax, onlyFailures: true, ct);

    private Task<NodeInspection?> AskAsync(NodeView node, ServiceName name, CancellationToken ct) =>
        nodes.AskAsync(node, new InspectNode { Id = NodeInspections.NewId(), Service = name }, NodeTimeout, ct);
}
