using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Standbys;
using Quorate.Executor.Service.Sessions;
using Quorate.Executor.Service.Standbys;
using Quorate.Hosting.Access;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Diagnostics;

/// <summary>Responds to <see cref="InspectNode"/> outside the consumer, which also receives operations and heartbeat responses.</summary>
internal sealed class NodeInspector(
    SessionParts parts, GuardReport.Hello greeting, AgentReports reports, Action<NodeInspection, IReadOnlyList<AgentRun>?> respond,
    Func<ServiceDefinition, string, bool> isManaged, UnitReserver reserver)
{
    private const int QueriesMax = 8;

    /// <summary>Below the scheduler's timeout, so that a partial result arrives.</summary>
    private static readonly TimeSpan ChecksTimeout = TimeSpan.FromSeconds(25);

    private static readonly ServiceName CheckGroup = InstallationRules.Group;

    private readonly Lock _gate = new();
    private readonly List<(string Id, Task Work)> _queries = [];
    private readonly DependencySurvey _dependencies = new(greeting.Node);
    private readonly StandbyVerifier _verifier = new(isManaged);
    private readonly ResourceInspection _resources =
        new(greeting.Node, isManaged, (run, token) => parts.Guard.RunAsync(CheckGroup, run, token));

    /// <summary>Starts a query unless it is in progress or too many are. The scheduler resends it.</summary>
    public void Take(InspectNode query, CancellationToken cancellation)
    {
        lock (_gate)
        {
            _queries.RemoveAll(known => known.Work.IsCompleted);
            if (_queries.Count < QueriesMax && !_queries.Exists(known => known.Id == query.Id))
            {
                _queries.Add((query.Id, Task.Run(() => RespondAsync(query, cancellation), cancellation)));
            }
        }
    }

    private async Task RespondAsync(InspectNode query, CancellationToken cancellation)
    {
        try
        {
            respond(await InspectAsync(query, cancellation), reports.Take(query.Service));
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            // A diagnostic query must never end the executor.
            parts.Logger.InspectionFailed(failure.Message);
            respond(new NodeInspection { Id = query.Id, IsSelfFencing = greeting.IsSelfFencing, Incomplete = failure.Message }, null);
        }
    }

    private async Task<NodeInspection> InspectAsync(InspectNode query, CancellationToken cancellation)
    {
        NodeInspection response = new()
        {
            Id = query.Id,
            IsSelfFencing = greeting.IsSelfFencing,
            HasWatchdog = greeting.WatchdogMilliseconds > 0,
            RollCommand = query.Roll is { } roll && parts.Roll is { } runner ? await runner.ReadAsync(roll) : null,
            Resources = query.Service is { } service ? reports.Of(service).States() : null,
            Output = query is { WantsOutput: true, Service: { } logged }
                ? await reports.Of(logged).ReadOutputAsync(run => parts.Guard.RunAsync(CheckGroup, run, cancellation))
                : null,
        };
        if (query.Agent is { } agent)
        {
            response = await AgentInventory.AddAsync(
                response, agent, greeting.AgentDirectories, run => parts.Guard.RunAsync(CheckGroup, run, cancellation));
        }

        if (query.ConfigurationText is not null)
        {
            return await CandidateCheck.AddAsync(
                response, query, greeting, isManaged, (run, token) => parts.Guard.RunAsync(CheckGroup, run, token), cancellation);
        }

        return (query.ConfigurationDigest ?? query.ComparedDigest ?? query.Verification?.ConfigurationDigest) is { } digest
            ? await CheckAsync(response, query, digest, cancellation) : response;
    }

    private async Task<NodeInspection> CheckAsync(NodeInspection response, InspectNode query, string digest, CancellationToken cancellation)
    {
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(ChecksTimeout);
        if (await parts.FetchConfigurationAsync(digest, greeting.Node, greeting.Incarnation, cancellation)
            is not { Configuration: { } read })
        {
            return response with { Incomplete = "the node cannot load the configuration" };
        }

        if (query.Verification is { Services: var services })
        {
            return await _verifier.AddAsync(
                response with { VerifiedServices = services },
                new(read, StandbyResource.On(read, greeting.Node).Where(one => services.Contains(one.Service.Name)), timeout.Token));
        }

        DateTimeOffset? now = parts.TimeOfDay?.GetUtcNow();
        StandbyScope scope = new(read, StandbyResource.On(read, greeting.Node), timeout.Token);
        Task<NodeInspection> compared = query.ComparedDigest is null ? Task.FromResult(response) : _dependencies.AddAsync(response, scope);
        if (query.ConfigurationDigest is null)
        {
            return await compared;
        }

        // systemd serves one request at a time, so this one goes before those of the other checks.
        Task units = scope.ResourcesAsync();
        await units.WaitAsync(ChecksTimeout / 5, timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Task<NodeInspection> verified = _verifier.AddAsync(response, scope);
        Task<InstallationProblem[]> local = LocalDataCheck.RunAsync(scope);
        Task<BlockedConnection[][]> connections = Task.WhenAll(
            ConnectionCheck.RunAsync(ConnectionCheck.ListFile, cancellation), parts.Quorum.CheckConnectionsAsync(cancellation));

        // A unit that was added just now must not be reported as one that starts at boot.
        await parts.Clock.WaitAsync(reserver.ReserveAsync(read, isActive: false, cancellation), ChecksTimeout / 2, cancellation);
        response = await _resources.AddAsync(response with { Clock = now }, read, timeout.Token);
        return response with
        {
            BlockedConnections = [.. (await connections).SelectMany(blocked => blocked)],
            Problems = [.. response.Problems ?? [], .. await local],
            Verifications = (await verified).Verifications,
            PlainUnits = (await verified).PlainUnits,
            Dependencies = (await compared).Dependencies,
            DependenciesIncomplete = (await compared).DependenciesIncomplete,
        };
    }
}
