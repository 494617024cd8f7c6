using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Settings;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Evaluation;

/// <summary>Loads the services that an evaluation concerns. Only a sweep, a new membership or a new configuration concerns all.</summary>
internal sealed class EvaluationLoader(ConfigurationHolder configuration, QuorateOptions options)
{
    /// <summary>The membership and configuration of the last full load.</summary>
    private (long Generation, string Digest) _loadedAt;

    /// <summary>The services that had not finished reconfiguring then. They may hold resources that now belong to others.</summary>
    private ImmutableArray<ServiceName> _reconfiguring = [];

    /// <summary>Null before the first membership.</summary>
    public async Task<EvaluationInput?> LoadAsync(ISchedulerTransaction work, EvaluationRequest request)
    {
        if (await work.ReadEvaluationStateAsync() is not { } state)
        {
            return null;
        }
        EvaluationInput input = new(state.Newest, state.Evaluated, [], state.Configuration, [])
        {
            EvaluatedConfiguration = state.EvaluatedConfiguration,
            SuccessorObjection = !options.Successors ? "Quorate__Successors is false"
                : state.HasOlderScheduler ? "a scheduler of 0.5.0 is running" : null,
        };
        (long, string) now = (state.Newest.Generation, state.Configuration.Digest);
        bool isFull = request.IsSweep || input.IsMembershipNew || input.IsConfigurationNew || _loadedAt != now;
        IReadOnlyList<StoredService> services = isFull
            ? await work.ReadAllAsync()
            : await work.ReadScopeAsync(configuration.ScopeOf(state.Configuration).Around(request.Services).Union(_reconfiguring));
        List<ServiceRecord> records = [.. services.Select(service => service.Record)];
        input = input with
        {
            Services = [.. services],
            Changes = await work.FindChangesAsync(state.Configuration, records),
            Attributes = await work.ReadAttributesAsync(state.Configuration),
        };
        if (!isFull)
        {
            return input with { OtherLoad = await work.ReadLoadAsync(records.Select(record => record.Name)) };
        }
        // A refused condstart returns its service to the older configuration.
        _reconfiguring = [.. records
            .Where(record => input.Changes.ContainsKey(record.Name) || record.Pending is { Action: NodeAction.Condstart })
            .Select(record => record.Name)];
        _loadedAt = now;
        return input;
    }
}
