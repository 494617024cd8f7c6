using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Quorate.Hosting;
using Quorate.Hosting.Timing;
using Quorate.Quorum.Service.Peers;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Hosting;

public sealed class When_an_alarm_is_followed
{
    private static readonly TimeSpan Alert = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Calm = TimeSpan.FromHours(1);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly ManualTimeProvider _time = new();

    [Fact]
    public void Without_a_source_it_never_ends()
    {
        Alarm alarm = new(_time);

        _time.Advance(Calm);

        Assert.True(alarm.IsRaised);
    }

    [Fact]
    public async Task It_ends_a_calm_pause_and_shortens_the_next()
    {
        Alarm alarm = new(_time);
        alarm.Arm();
        _time.Advance(Alarm.Duration);
        Task calm = alarm.PauseAsync(Alert, Calm, default);
        Assert.Equal(Calm, await _time.UntilSomebodyWaitsWithinAsync(Calm, default));

        alarm.Raise();
        await calm.WaitAsync(Timeout);
        Task alert = alarm.PauseAsync(Alert, Calm, default);

        Assert.Equal(Alert, await _time.UntilSomebodyWaitsWithinAsync(Calm, default));
        _time.Advance(Alert);
        await alert.WaitAsync(Timeout);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task It_reaches_another_process_and_so_does_the_end_of_the_replica(bool isStopped)
    {
        (Alarm source, Alarm copy) = (new(_time), new(_time));
        source.Arm();
        _time.Advance(Alarm.Duration);
        WebApplicationBuilder builder = ProgramBuilder.Web(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(source);
        await using WebApplication replica = builder.Build();
        AlarmRoute.Map(replica);
        await replica.StartAsync();
        using CancellationTokenSource stop = new(Timeout);
        Task following = AlarmFollower.RunAsync(copy, new(replica.Urls.Single()), stop.Token);
        await Eventually.HoldsAsync("the alarm of the start ends", () =>
        {
            _time.Advance(Alarm.Duration);
            return !copy.IsRaised;
        });
        await _time.UntilSomebodyWaitsWithinAsync(AlarmFollower.PollTime, stop.Token);

        await (isStopped ? replica.StopAsync(stop.Token) : Task.Run(source.Raise));

        await Eventually.HoldsAsync("the other process has the alarm", () => copy.IsRaised);
        await stop.CancelAsync();
        await following;
    }
}
