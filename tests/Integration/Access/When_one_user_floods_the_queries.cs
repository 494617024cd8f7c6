using Microsoft.Extensions.Time.Testing;
using Quorate.Hosting.Queries;

namespace Quorate.Tests.Integration.Access;

public sealed class When_one_user_floods_the_queries
{
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource _slow = new();
    private readonly List<int> _answered = [];
    private readonly QueryLanes _lanes;
    private readonly Task[] _running;

    public When_one_user_floods_the_queries()
    {
        _lanes = new(_time);
        _running = [.. Enumerable.Range(0, QueryLanes.RunningMax).Select(_ => _lanes.RunAsync("observer", 0, _ => _slow.Task, default))];
    }

    [Theory]
    [InlineData("operator")]
    [InlineData(null)]
    public void Its_queries_occupy_no_more_consumers_and_another_is_served_at_once(string? other)
    {
        Assert.All(Enumerable.Range(0, 100), number => Assert.True(AskAsync("observer", number).IsCompletedSuccessfully));

        Assert.True(AskAsync(other, -1).IsCompletedSuccessfully);
        Assert.Equal([-1], _answered);
    }

    [Fact]
    public async Task It_gets_responses_to_its_newest_queries()
    {
        await Task.WhenAll(Enumerable.Range(0, QueryLanes.WaitingMax + 1).Select(number => AskAsync("observer", number)));

        await ReleaseAsync();

        Assert.Equal(Enumerable.Range(1, QueryLanes.WaitingMax), _answered.Order());
    }

    [Fact]
    public async Task Long_queries_wait_too_until_their_lane_is_full()
    {
        await Task.WhenAll(Enumerable.Range(0, 3).Select(number => AskAsync("observer", number, QueryLanes.WaitingBytesMax / 2)));

        await ReleaseAsync();

        Assert.Equal([1, 2], _answered.Order());
    }

    [Fact]
    public async Task A_query_that_has_waited_too_long_is_dropped()
    {
        await AskAsync("observer", 1);
        _time.Advance(QueryLanes.WaitMax);
        await AskAsync("observer", 2);

        await ReleaseAsync();

        Assert.Equal([2], _answered);
    }

    [Fact]
    public async Task A_failure_frees_its_place()
    {
        _slow.SetCanceled();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(_running));

        await AskAsync("observer", 1);

        Assert.Equal([1], _answered);
    }

    private Task ReleaseAsync()
    {
        _slow.SetResult();
        return Task.WhenAll(_running);
    }

    private Task AskAsync(string? user, int number, int bytes = 100) => _lanes.RunAsync(user, bytes, _ =>
    {
        lock (_answered)
        {
            _answered.Add(number);
        }

        return Task.CompletedTask;
    }, default);
}
