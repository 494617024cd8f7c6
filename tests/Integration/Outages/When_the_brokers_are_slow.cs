using Microsoft.Extensions.Time.Testing;
using Quorate.Hosting.Bus;

namespace Quorate.Tests.Integration.Outages;

public sealed class When_the_brokers_are_slow
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Each_further_session_gets_more_time_up_to_a_bound()
    {
        SessionBackOff backOff = new(_time);
        List<double> seconds = [];

        for (int session = 0; session < 6; session++)
        {
            seconds.Add(backOff.FailureTime.TotalSeconds);
            _time.Advance(backOff.FailureTime);
            backOff.Replaced();
        }

        Assert.Equal([4, 4, 8, 16, 16, 16], seconds);
    }

    [Fact]
    public void Single_failures_replace_the_session_less_and_less_often()
    {
        SessionBackOff backOff = new(_time);
        List<int> renewals = [];

        for (int second = 0; second <= 700; second += 10, _time.Advance(TimeSpan.FromSeconds(10)))
        {
            backOff.Failed();
            if (backOff.TryRenew())
            {
                renewals.Add(second);
                backOff.Replaced();
            }
        }

        Assert.Equal([0, 60, 180, 420, 660], renewals);
    }

    [Fact]
    public void A_later_outage_is_handled_as_fast_as_the_first()
    {
        SessionBackOff backOff = new(_time);
        Assert.True(backOff.TryRenew());
        Enumerable.Range(0, 5).ToList().ForEach(_ => backOff.Replaced());

        _time.Advance(2 * SessionBackOff.CalmTime);
        backOff.Failed();

        Assert.Equal(TimeSpan.FromSeconds(4), backOff.FailureTime);
        Assert.True(backOff.TryRenew());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_session_is_kept_only_if_a_late_confirm_arrives(bool arrives)
    {
        PublishHealth health = new(_time);
        TaskCompletionSource confirm = new();
        LateSends sends = new(health, _time);
        Task sending = sends.SendAsync("message", confirm.Task.WaitAsync);
        health.Failed(_time.GetTimestamp(), SessionBackOff.FailureTimeMax);

        _ = arrives && confirm.TrySetResult();
        await (arrives ? sending : Task.CompletedTask);
        _time.Advance(SessionBackOff.FailureTimeMax);
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal(!arrives, health.Failed(_time.GetTimestamp(), SessionBackOff.FailureTimeMax));
    }

    [Fact]
    public void A_consumer_gets_the_full_time_to_start_on_a_new_session()
    {
        using WatchedEndpoint endpoint = new("queue", _ => null, _time);
        _time.Advance(TimeSpan.FromMinutes(10));

        endpoint.Detach("the connection was closed");

        Assert.Equal(TimeSpan.Zero, endpoint.Silence);
    }
}
