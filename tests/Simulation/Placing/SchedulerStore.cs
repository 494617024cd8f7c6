using Quorate.Contracts;
using Quorate.Hosting.Database;
using Quorate.Hosting.Locks;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Store;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Placing;

/// <summary>One scheduler's connection to the simulated database.</summary>
internal sealed class SchedulerStore(SimulatedCluster cluster, Life life, ConfigurationHolder configuration) : ISchedulerStore
{
    private const int AttemptsMax = 5;
    private const int SlowPlanningMax = 1_500;

    private readonly World _world = cluster.World;
    private bool _hasJustLocked;

    public long Sessions => cluster.Store.Sessions;

    public ConfigurationHolder Configuration => configuration;

    public ConfigurationDifferences Differences { get; } = new(new TranscriptLogger<ConfigurationDifferences>(cluster.World, life));

    /// <summary>The generation that the last evaluation read. A mutation returns it again to defeat the check.</summary>
    public long? PlannedGeneration { get; set; }

    /// <summary>The same for row versions.</summary>
    public Dictionary<ServiceName, long> PlannedVersions { get; } = [];

    public async Task<T> RunAsync<T>(Func<ISchedulerTransaction, Task<T>> body, CancellationToken ct)
    {
        (bool isSlow, _hasJustLocked) = (_hasJustLocked && (_world.HasSlowEvaluators || _world.PlanningTime > 0), false);
        Task<T>? result = null;
        await RunAsync(work => result = body(work));
        if (isSlow)
        {
            await _world.Delay(_world.PlanningTime + _world.Chance.Between(0, SlowPlanningMax), life);
        }
        return await result!; // the body ran
    }

    public async Task RunAsync(Func<SchedulerTransaction, Task> body)
    {
        for (int attempt = 1; ; attempt++)
        {
            using Transaction session = cluster.Store.Begin(life);
            SchedulerTransaction work = new(cluster, this, session);
            try
            {
                await body(work);
                await session.CommitAsync();
                return;
            }
            catch (DatabaseForgetsException) when (work.BeforeRetry is { } wait && attempt < AttemptsMax)
            {
                session.Dispose();
                if (!await wait(CancellationToken.None))
                {
                    throw;
                }
            }
        }
    }

    public async Task<IDistributedSynchronizationHandle> LockEvaluationAsync(TimeSpan timeout, CancellationToken ct)
    {
        Transaction session = cluster.Store.Begin(life);
        try
        {
            if (!_world.Breaks(Mutation.EvaluationUnlocked))
            {
                await session.LockAsync<EvaluationLock>(EvaluationLock.Name);
            }
            Handle handle = new(session, await EvaluationLock.RaiseAsync(cluster.Store, life));
            _hasJustLocked = true;
            return handle;
        }
        catch (StoreGoneException)
        {
            session.Dispose();
            throw;
        }
    }

    public static bool IsAlive(IDistributedSynchronizationHandle handle) => ((Handle)handle).Session.IsOpen;

    /// <summary>Never reports its loss, so that only the check in the transaction protects a commit.</summary>
    private sealed record Handle(Transaction Session, long FencingToken) : IDistributedSynchronizationHandle
    {
        public string Name => EvaluationLock.Name;

        public CancellationToken HandleLostToken => CancellationToken.None;

        public ValueTask DisposeAsync()
        {
            Session.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
