using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service;

namespace Quorate.Tests.Integration.Quorum;

public sealed class When_the_membership_is_republished
{
    private static readonly QuorumTiming Timing = QuorumTiming.For(TimeSpan.FromSeconds(3));

    [Fact]
    public async Task A_new_generation_goes_out_in_the_next_tick_and_an_unchanged_one_once_in_each_ttl()
    {
        (ReplicaView view, Recorder bus, SteppedTime time) = (new(), new(), new());
        using CancellationTokenSource stop = new();
        using MembershipRepublisher republisher = new(new(Timing), view, bus, time);
        Show(view, generation: 1);
        Task running = republisher.RunAsync(stop.Token);

        await time.NextTimerAsync(); // The first generation has ended this wait.
        time.Advance(await time.NextTimerAsync());
        DateTimeOffset first = time.GetUtcNow();
        TimeSpan pause = await time.NextTimerAsync();
        Assert.Equal([1], bus.Generations);

        time.Advance(pause);
        time.Advance(await time.NextTimerAsync());
        await time.NextTimerAsync();
        Assert.Equal([1, 1], bus.Generations);
        Assert.Equal(Timing.Ttl, time.GetUtcNow() - first);

        Show(view, generation: 2);
        await time.NextTimerAsync();
        time.Advance(Timing.TickInterval);
        await time.NextTimerAsync();
        Assert.Equal([1, 1, 2], bus.Generations);

        await stop.CancelAsync();
        await running;
    }

    [Fact]
    public async Task After_30_s_without_a_change_it_goes_out_every_30_s()
    {
        (ReplicaView view, Recorder bus, SteppedTime time) = (new(), new(), new());
        using CancellationTokenSource stop = new();
        using MembershipRepublisher republisher = new(new(Timing), view, bus, time);
        Show(view, generation: 1);
        Task running = republisher.RunAsync(stop.Token);
        await time.NextTimerAsync();
        List<double> pauses = [];

        for (TimeSpan lead = await time.NextTimerAsync(); pauses.Count < 12; lead = await time.NextTimerAsync())
        {
            time.Advance(lead);
            TimeSpan pause = await time.NextTimerAsync();
            time.Advance(pause);
            pauses.Add((lead + pause).TotalSeconds);
        }

        Assert.Equal([.. Enumerable.Repeat(3.0, 10), 30, 30], pauses);
        await stop.CancelAsync();
        await running;
    }

    private static void Show(ReplicaView view, long generation) =>
        view.Show(ArbiterState.New, new() { Generation = generation, IsQuorate = true, Votes = 1, VotesNeeded = 1, Nodes = [] }, []);

    /// <summary>Tells when the loop waits again, and for how long.</summary>
    private sealed class SteppedTime : FakeTimeProvider
    {
        private readonly Channel<TimeSpan> _waits = Channel.CreateUnbounded<TimeSpan>();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            _waits.Writer.TryWrite(dueTime);
            return timer;
        }

        public Task<TimeSpan> NextTimerAsync() => _waits.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));
    }

    private sealed class Recorder : IBusSender
    {
        public List<long> Generations { get; } = [];

        public Task<bool> TryPublishAsync<T>(T message, CancellationToken cancellationToken = default) where T : class
        {
            Generations.Add(Assert.IsType<MembershipChanged>(message).Generation);
            return Task.FromResult(true);
        }

        public Task<bool> TrySendAsync<T>(T message, string exchangeName, CancellationToken cancellationToken = default) where T : class =>
            throw new NotSupportedException();

        public Task<SendOutcome> AskAsync<T>(T message, string exchangeName, CancellationToken cancellationToken = default)
            where T : class => throw new NotSupportedException();
    }
}
