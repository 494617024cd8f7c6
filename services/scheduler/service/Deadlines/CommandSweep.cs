using Quorate.Contracts;
using Quorate.Hosting.Timing;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Deadlines;

/// <summary>
/// Finds commands that were accepted and whose message never arrived: it went to the error queue while the database was away, or was
/// removed by hand. They are sent again, which is harmless, and after a while answered as failed: every accepted command has an answer.
/// </summary>
internal sealed class CommandSweep(
    ISchedulerStore store, ArbiterLooks looks, TimeProvider time, ILogger<CommandSweep> logger,
    TaskCreationOptions continuations = Wakeup.OnThreadPool) : BackgroundService
{
    private const int BatchMax = 100;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>A queue may be long; a second copy changes nothing, but helps nobody either.</summary>
    private static readonly TimeSpan SendAgainAfter = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan GiveUpAfter = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(500);

    private readonly Wakeup _reconnected = new(time, continuations);
    private int _connections;

    /// <summary>The commands that seemed too old in the last sweep.</summary>
    private HashSet<string> _overdue = [];

    /// <summary>After a reconnection, commands are sent again at once, because their messages may have stayed on another broker.</summary>
    public void NoteConnection()
    {
        if (Interlocked.Increment(ref _connections) > 1)
        {
            _reconnected.Raise();
        }
    }

    public Task RunAsync(CancellationToken stop)
    {
        PeriodicLoop loop = new("Checking pending commands", time, logger) { PausesFirst = true, LogFailure = Log.TickFailed };
        Task reconnected = _reconnected.Next;
        return loop.RunAsync(
            async ct =>
            {
                bool isUrgent = reconnected.IsCompleted;
                Task next = isUrgent ? _reconnected.Next : reconnected;
                await store.RunAsync(work => SweepAsync(work, isUrgent ? TimeSpan.Zero : SendAgainAfter), ct);
                reconnected = next;
            },
            async ct =>
            {
                await Task.Delay(loop.Failure is not null && reconnected.IsCompleted ? RetryPause : TimeSpan.Zero, time, ct);
                await _reconnected.WaitAsync(reconnected, Interval, ct);
            },
            stop);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    private async Task<int> SweepAsync(ISchedulerTransaction work, TimeSpan age)
    {
        DateTimeOffset now = time.GetUtcNow();
        IReadOnlyList<OperationRow> rows = await work.LockUntakenCommandsAsync(now - age, now - GiveUpAfter, BatchMax);
        if (rows.Count > 0)
        {
            await looks.ReadVerifiedAsync(work);
        }
        // A new command also seems old just after the database's clock has stepped, so it fails only in the second sweep.
        (HashSet<string> before, _overdue) = (_overdue,
            [.. rows.Where(row => now - DateTimeOffset.FromUnixTimeMilliseconds(row.RequestedAt) > GiveUpAfter)
                .Select(row => row.RequestId)]);
        foreach (OperationRow row in rows)
        {
            if (_overdue.Contains(row.RequestId) && before.Contains(row.RequestId))
            {
                await work.AnswerAsync(row, new Effect.Answer(row.RequestId, ResultCode.Fail, null, [FailureOf(row)]));
            }
            else if (!_overdue.Contains(row.RequestId) && MayBeSentAgain(row))
            {
                (object message, string subject) = CommandIntake.MessageOf(row);
                logger.CommandSentAgain(row.Command, subject, row.RequestId);
                await work.PublishAsync(message, subject);
            }
        }
        return rows.Count;
    }

    /// <summary>
    /// False for an order to fence, or to take for fenced, that names no incarnation: a second copy could meet the node's next life. The others
    /// name one, or count once by their request id.
    /// </summary>
    private static bool MayBeSentAgain(OperationRow row) =>
        row.Incarnation is not null || row.Command is not (OrderName.Fence or OrderName.AcknowledgeFence);

    private static string FailureOf(OperationRow row) => row.IsForQuorum
        ? $"the quorum service has not responded within {GiveUpAfter.TotalMinutes} minutes, so the outcome is unknown; check "
            + "`quorate status` and `quorate fence log`, and whether a quorum replica runs"
        : $"not executed: the command did not get through to a scheduler within {GiveUpAfter.TotalMinutes} minutes; "
            + "see #46 and #50 in the log";
}
