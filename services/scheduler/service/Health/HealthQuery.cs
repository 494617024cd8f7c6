using System.Data.Common;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Core.Health;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Status;

namespace Quorate.Scheduler.Service.Health;

/// <summary>Reads services for probes and scrapes, which need a timely response. Without the database their health is unknown.</summary>
internal sealed class HealthQuery(ClusterQueries queries, LastKnownState lastKnown, ConfigurationHolder configuration) : IDisposable
{
    /// <summary>These callers need no token, so they must not be able to take all database connections.</summary>
    private const int ReadsMax = 4;

    private readonly SemaphoreSlim _probes = new(ReadsMax);
    private readonly SemaphoreSlim _scrapes = new(ReadsMax);

    /// <summary>One service; null if there is none of that name.</summary>
    public Task<ServiceView?> FindAsync(ServiceName name, TimeSpan timeout) => ReadAsync(
        _probes,
        async () => await queries.ServiceAsync(name, CancellationToken.None) ?? Unread(name),
        () => CloneSummary.Find(lastKnown.View?.Services ?? [], name) ?? Unread(name),
        timeout);

    /// <summary>All services.</summary>
    public Task<IReadOnlyList<ServiceView>> ListAsync(TimeSpan timeout) => ReadAsync(
        _scrapes, async () => (await queries.ClusterAsync(CancellationToken.None)).Services, () => lastKnown.View?.Services ?? [], timeout);

    public void Dispose()
    {
        _probes.Dispose();
        _scrapes.Dispose();
    }

    /// <summary>A configured service of which this scheduler has read no row.</summary>
    private ServiceView? Unread(ServiceName name) =>
        configuration.Current.FindService(name) is null && queries.MembersOf(name).Length == 0 ? null : HealthRules.WithFreshness(
        new() { Name = name, State = ServiceState.Uninitialized, Epoch = 0, Flags = [], Restarts = 0, Since = default, Reason = "" },
        Freshness.Unknown);

    private static async Task<T> ReadAsync<T>(SemaphoreSlim slots, Func<Task<T>> read, Func<T> recall, TimeSpan timeout)
    {
        using CancellationTokenSource limit = new(timeout);
        try
        {
            await slots.WaitAsync(limit.Token);
            // A read that times out here keeps its slot until the database client's own timeout ends it.
            return await ReadAndReleaseAsync().WaitAsync(limit.Token);
        }
        catch (Exception failure)
            when (failure is DbException or TimeoutException or DatabaseForgetsException or OperationCanceledException)
        {
            return recall();
        }

        async Task<T> ReadAndReleaseAsync()
        {
            try
            {
                // SQLite's asynchronous methods block.
                await Task.Yield();
                return await read();
            }
            finally
            {
                slots.Release();
            }
        }
    }
}
