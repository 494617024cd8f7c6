using System.Threading.Channels;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Successors;

/// <summary>Responds to the scheduler's messages for a successor. A start is prepared once its configuration is on this node.</summary>
internal sealed class StartPreparation(
    Incarnation incarnation, SuccessorList list, Takeover takeover, SessionWork work, NodeReporter reporter,
    Func<string, CancellationToken, Task<ClusterConfiguration?>> load)
{
    /// <summary>The scheduler repeats what is dropped.</summary>
    private const int QueuedMax = 16;

    private readonly Channel<PrepareStarts> _queue = Channel.CreateBounded<PrepareStarts>(
        new BoundedChannelOptions(QueuedMax) { FullMode = BoundedChannelFullMode.DropOldest, SingleReader = true });

    private bool _isRunning;

    public void Take(PrepareStarts message)
    {
        if ((message.Incarnation, message.Session) == (incarnation, list.Session) && _queue.Writer.TryWrite(message)
            && !Interlocked.Exchange(ref _isRunning, true))
        {
            work.Start(() => RunAsync(work.Token).SettleAsync());
            work.Start(() => takeover.RunAsync(work.Token).SettleAsync());
        }
    }

    public void Take(WithdrawStarts message) => reporter.SendStarts(list.Withdraw(message.Starts));

    private async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            PrepareStarts message = await _queue.Reader.ReadAsync(cancellation).RelayAsync();
            foreach (IGrouping<string, PreparedStart> starts in message.Starts.GroupBy(start => start.ConfigurationDigest))
            {
                if (starts.Key.All(char.IsAsciiHexDigitLower) && await load(starts.Key, cancellation) is not null)
                {
                    reporter.SendStarts(list.Prepare([.. starts]));
                }
            }
        }
    }
}
