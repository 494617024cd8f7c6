using System.Data.Common;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Outbox;
using Quorate.Quorum.Core.Fencing;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Runs the transactions of a fencing, and retries them while the claim is certain to be this replica's.</summary>
/// <remarks>Without retries, one lost connection would leave the claim in place, and the node would wait until it times out.</remarks>
internal sealed class FenceTransactions(IQuorumStore store, TimeSpan claimTimeout, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The last pause is repeated.</summary>
    private static readonly TimeSpan[] RetryPauses =
        [TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(400), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2)];

    /// <summary>If set, a transaction fails after this time, even while its commit hangs.</summary>
    public TimeSpan? Deadline { get; set; }

    /// <summary>Runs one transaction. The body must check the claim, so that running it twice is harmless (rule S6).</summary>
    public async Task<T> RunAsync<T>(Func<IQuorumTransaction, Task<T>> body, CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        OutageLog outage = new(logger, "The database statement for fencing", time);
        for (int tries = 0; ; tries++)
        {
            try
            {
                Task<T> running = store.RunAsync(body, cancellation);
                T result = await (Deadline - time.GetElapsedTime(began) is { } left
                    ? running.WaitAsync(left > RetryPauses[^1] ? left : RetryPauses[^1], time, cancellation) : running);
                outage.Succeeded();
                return result;
            }
            catch (Exception failure) when (IsOutage(failure) && time.GetElapsedTime(began) < (Deadline ?? claimTimeout))
            {
                outage.Failed(failure).FencingRetried(failure.Message);
                await Task.Delay(RetryPauses[Math.Min(tries, RetryPauses.Length - 1)], time, cancellation);
            }
        }
    }

    /// <summary>The same, with another wait for the disk.</summary>
    public Task<T> RunAsync<T>(CommitWait wait, Func<IQuorumTransaction, Task<T>> body, CancellationToken cancellation) => RunAsync(
        work =>
        {
            work.Wait = wait;
            return body(work);
        },
        cancellation);

    /// <summary>Gives up a claim while the replica stops. If that fails, the claim times out.</summary>
    public async Task ReleaseAsync(FenceRow row)
    {
        using CancellationTokenSource limit = new(ReleaseTimeout, time);
        try
        {
            await RunAsync(work => work.Fences.ReleaseAsync(row), limit.Token);
        }
        catch (Exception failure) when (failure is OperationCanceledException || IsOutage(failure))
        {
            logger.FencingInterrupted(row.Node.Value, failure.Message);
        }
    }

    public static bool IsOutage(Exception failure) => failure is DbException or TimeoutException or DatabaseForgetsException;
}
