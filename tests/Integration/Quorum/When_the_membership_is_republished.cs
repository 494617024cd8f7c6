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
        using MembershipRepublisher republisher = new(Timing, view, bus, time);
        Show(view, generation: 1);
        Task running = republisher.RunAsync(stop.Token);

        await time.PassAsync(Timing.Ttl - Timing.TickInterval);
        Assert.Equal([1], bus.Generations);
        await time.PassAsync(Timing.TickInterval);
        Assert.Equal([1, 1], bus.Generations);
        Show(view, generation: 2);
        await time.PassAsync(Timing.TickInterval);
        Assert.Equal([1, 1, 2], bus.Generations);

        await stop.CancelAsync();
        await running;
    }

    private static void Show(ReplicaView view, long generation) =>
        view.Show(ArbiterState.New, new() { Generation = generation, IsQuorate = true, Votes = 1, VotesNeeded = 1, Nodes = [] }, []);

    /// <summary>Advances one tick at a time, and returns when the loop waits again.</summary>
    private sealed class SteppedTime : FakeTimeProvider
    {
        private readonly Channel<bool> _waits = Channel.CreateUnbounded<bool>();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            _waits.Writer.TryWrite(true);
            return timer;
        }

        public async Task PassAsync(TimeSpan span)
        {
            for (; span > TimeSpan.Zero; span -= Timing.TickInterval)
            {
                await _waits.Reader.ReadAsync();
                Advance(Timing.TickInterval);
                await _waits.Reader.WaitToReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));
            }
        }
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
