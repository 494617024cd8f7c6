using System.Collections.Concurrent;
using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Operations;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Sessions;

/// <summary>Creates an actor for each service that has work on this node, and runs it until the incarnation ends.</summary>
internal sealed class ActorRegistry(SessionWork work, Func<ServiceName, JournalEntry?, ServiceActor> create)
{
    private readonly ConcurrentDictionary<ServiceName, ServiceActor> _actors = new();

    public IReadOnlyDictionary<ServiceName, ServiceActor> All => _actors;

    /// <summary>The services that may run here, by name.</summary>
    public ImmutableArray<ServiceName> MayRun => [.. _actors.Where(pair => pair.Value.Service.MayRun).Select(pair => pair.Key).Order()];

    /// <summary>The state of a service; null if it has had no work here.</summary>
    public LocalService? Find(ServiceName service) => _actors.GetValueOrDefault(service)?.Service;

    public bool IsMountedForOthers(ServiceName service, string mountPoint) =>
        _actors.Any(other => other.Key != service && other.Value.Service.Uses(mountPoint));

    /// <summary>Call it with <see cref="SessionWork.Gate"/> held, or before the session runs.</summary>
    public ServiceActor GetOrStart(ServiceName service, JournalEntry? journal = null)
    {
        if (_actors.TryGetValue(service, out ServiceActor? known))
        {
            return known;
        }

        ServiceActor actor = _actors[service] = create(service, journal);
        work.Start(() => RunAsync(actor));
        return actor;
    }

    public ServiceActor? GetUnlessEnding(ServiceName service)
    {
        lock (work.Gate)
        {
            return work.IsEnding ? null : GetOrStart(service);
        }
    }

    /// <inheritdoc cref="ServiceActor.FindCopyAsync"/>
    public Task<CopyProbe> FindCopyAsync(ServiceDefinition service, bool stopsUnits) => GetUnlessEnding(service.Name) is { } actor
        ? actor.FindCopyAsync(service.Tree, stopsUnits).WaitAsync(work.Token)
        : Task.FromException<CopyProbe>(new OperationCanceledException());

    private async Task RunAsync(ServiceActor actor)
    {
        try
        {
            await actor.RunAsync(work.Token);
        }
        catch (Exception failure) when (work.Token.IsCancellationRequested
            && failure is OperationCanceledException or GuardRefusedException or IOException)
        {
            // The incarnation has ended, and the guard stops what is left.
        }
        catch (IOException failure)
        {
            // The guard is gone. This process ends, and the next guard takes over.
            work.Broken.Fail(failure);
        }
        catch (Exception failure)
        {
            work.Broken.Fail(new InvariantViolation($"a service operation ended unexpectedly: {failure.Message}", failure));
        }
    }
}
