using Microsoft.Extensions.Time.Testing;
using Quorate.Hosting.Bus;

namespace Quorate.Tests.Integration.Hosting;

public sealed class When_messages_arrive_in_a_burst
{
    private const int BurstMin = MessageBatches<int>.BurstMin;

    private readonly FakeTimeProvider _time = new();
    private readonly List<int[]> _commits = [];
    private readonly TaskCompletionSource _committing = new();
    private readonly TaskCompletionSource<bool> _outcome = new();
    private readonly MessageBatches<int> _batches;

    public When_messages_arrive_in_a_burst() => _batches = new(
        (batch, _) =>
        {
            _commits.Add([.. batch]);
            _committing.TrySetResult();
            return _outcome.Task;
        },
        _time);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task They_share_one_commit_and_its_outcome(bool isCommitted)
    {
        Task<bool>[] messages = Offer(0, BurstMin + 3);

        _time.Advance(MessageBatches<int>.CollectTime);
        await _committing.Task;
        Assert.All(messages[BurstMin..], message => Assert.False(message.IsCompleted));
        _outcome.SetResult(isCommitted);

        bool[] outcomes = await Task.WhenAll(messages);
        Assert.Equal([false, false, false, false, isCommitted, isCommitted, isCommitted], outcomes);
        Assert.Equal([4, 5, 6], Assert.Single(_commits));
    }

    [Fact]
    public async Task The_next_batch_stays_open_until_the_previous_one_has_ended()
    {
        Offer(0, BurstMin + 1);
        _time.Advance(MessageBatches<int>.CollectTime);
        await _committing.Task;

        Offer(10, 1);
        _time.Advance(TimeSpan.FromSeconds(1));
        Task<bool> last = Offer(11, 1)[0];
        _outcome.SetResult(true);

        Assert.True(await last);
        Assert.Equal([[4], [10, 11]], _commits);
    }

    [Fact]
    public void Slower_messages_do_not_wait()
    {
        for (int message = 0; message < 3 * BurstMin; message++)
        {
            Assert.True(Offer(message, 1)[0].IsCompleted);
            _time.Advance(MessageBatches<int>.BurstTime / BurstMin);
        }

        Assert.Empty(_commits);
    }

    [Fact]
    public async Task Slower_messages_share_a_commit_while_the_database_is_slower_still()
    {
        Task<bool> first = _batches.TryCommitAsync(0, default, isBusy: true);
        _time.Advance(TimeSpan.FromSeconds(1));
        await _committing.Task;

        Task<bool>[] later = Offer(1, 2);
        _time.Advance(TimeSpan.FromSeconds(1));
        _outcome.SetResult(true);

        Assert.All(await Task.WhenAll([first, .. later]), Assert.True);
        Assert.Equal([[0], [1, 2]], _commits);
    }

    private Task<bool>[] Offer(int first, int count) =>
        [.. Enumerable.Range(first, count).Select(message => _batches.TryCommitAsync(message, default))];
}
