using MassTransit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Quorate.Hosting.Access;
using Quorate.Hosting.Logging;
using Quorate.Hosting.Settings;
using Quorate.Hosting.Timing;

namespace Quorate.Hosting.Bus;

/// <summary>
/// Sends itself a message every few seconds. Readiness follows what came back, not what a connection claims about itself.
/// </summary>
/// <remarks>While other messages arrive, it only checks that the broker confirms a publish, which costs no replicated write.</remarks>
public sealed class BusProbe : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CalmInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan AnswerWait = TimeSpan.FromSeconds(2);

    /// <summary>How long the first transport is waited for.</summary>
    private static readonly TimeSpan ReadyWait = TimeSpan.FromSeconds(5);

    /// <summary>Without a round trip for this long, apart from a calm pause, the process is not ready.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(8);

    private readonly BusConnection _bus;
    private readonly IServiceProvider _services;
    private readonly TimeProvider _time;
    private readonly Alarm _alarm;
    private readonly OutageLog _outage;
    private readonly string _queue;
    private readonly SemaphoreSlim _answered = new(0);
    private readonly TaskCompletionSource<WatchedEndpoint> _connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _sequence;
    private long _answeredAt;
    private long _aliveSince;
    private long _pingedAt;

    /// <summary>The time since the last round trip in which none was tried, because there was no alarm.</summary>
    private long _restedTicks;

    /// <summary>When a message last arrived on any queue; 0 if none has since the previous check.</summary>
    private long _deliveredAt;

    internal BusProbe(BusConnection bus, IServiceProvider services, TimeProvider time, ILogger<BusProbe> logger)
    {
        _bus = bus;
        _queue = NameOf(bus.Options, $"{Guid.NewGuid():N}");
        _services = services;
        _time = time;
        _alarm = services.GetRequiredService<Alarm>();
        _outage = new OutageLog(logger, "The broker check", time);
    }

    /// <summary>How long ago a message came back; null before the first.</summary>
    public TimeSpan? SinceRoundTrip => Volatile.Read(ref _answeredAt) is var at and > 0 ? _time.GetElapsedTime(at) : null;

    /// <summary>True while messages come back.</summary>
    public bool IsAlive => SinceRoundTrip < SilenceMax + TimeSpan.FromTicks(Volatile.Read(ref _restedTicks));

    /// <summary>How long <see cref="IsAlive"/> has been true; zero while it is false.</summary>
    public TimeSpan AliveFor => IsAlive ? _time.GetElapsedTime(Volatile.Read(ref _aliveSince)) : TimeSpan.Zero;

    /// <summary>Where it hears itself, once it has begun; for tests.</summary>
    internal Task<WatchedEndpoint> Endpoint => _connected.Task;

    /// <inheritdoc/>
    public override void Dispose()
    {
        _answered.Dispose();
        base.Dispose();
    }

    /// <summary>No queue is bound to this exchange.</summary>
    internal static string PublishExchange(QuorateOptions options) => NameOf(options, "publish");

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        EndpointBuilder builder = new EndpointBuilder(_queue).Temporary().Bounds(1, 1).On<BusPing>((ping, _, _) =>
        {
            if (ping.Sequence == Volatile.Read(ref _sequence))
            {
                NoteAnswer(_time.GetTimestamp());
                _answered.Release();
            }
            return Task.CompletedTask;
        });
        WatchedEndpoint endpoint = _bus.Connect(_queue, configurator =>
        {
            configurator.ConfigureConsumeTopology = false;
            builder.Apply(configurator, _services, _bus);
        });
        _connected.TrySetResult(endpoint);
        using ConnectHandle observer = _bus.Observe(new DeliveryObserver(() => Volatile.Write(ref _deliveredAt, _time.GetTimestamp())));
        try
        {
            // What is sent before the queue is bound is lost. No longer than this: the broker may be away.
            await endpoint.Ready.WaitAsync(ReadyWait, _time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await new PeriodicLoop(_time).RunAsync(PingAsync, PauseAsync, stoppingToken);
        }
        finally
        {
            using CancellationTokenSource patience = new(AnswerWait);
            await _bus.DisconnectAsync(endpoint, patience.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>A node's broker user has only the names with its node, so that it cannot disturb the probes of other machines.</summary>
    private static string NameOf(QuorateOptions options, string name) =>
        options.Node.Length == 0 ? $"probe.{name}" : $"probe.{BusPermissions.Plain(new(options.Node))}.{name}";

    private void NoteAnswer(long at)
    {
        if (!IsAlive)
        {
            Volatile.Write(ref _aliveSince, at);
        }

        Volatile.Write(ref _answeredAt, at);
    }

    private async Task PauseAsync(CancellationToken cancellationToken)
    {
        if (_alarm.IsRaised)
        {
            await Task.Delay(TimeSpan.FromTicks(Math.Max(0, (Interval - _time.GetElapsedTime(_pingedAt)).Ticks)), _time, cancellationToken);
            return;
        }

        long began = _time.GetTimestamp();
        Volatile.Write(ref _restedTicks, (CalmInterval - Interval).Ticks);
        await _alarm.PauseAsync(TimeSpan.Zero, CalmInterval, cancellationToken, _bus.Failure);
        Volatile.Write(ref _restedTicks, Math.Clamp((_time.GetElapsedTime(began) - Interval).Ticks, 0, _restedTicks));
    }

    private async Task PingAsync(CancellationToken cancellationToken)
    {
        _pingedAt = _time.GetTimestamp();
        BusPing ping = new() { Sequence = Interlocked.Increment(ref _sequence) };
        long deliveredAt = Volatile.Read(ref _deliveredAt);
        bool isReceiving = deliveredAt != 0 && _time.GetElapsedTime(deliveredAt) < 2 * Interval && _bus.IsRabbitMq && IsAlive;
        // A temporary queue's exchange is declared as such by the sender too, or the broker refuses the second declaration.
        string exchange = isReceiving ? PublishExchange(_bus.Options) : $"{_queue}?temporary=true";
        bool isSent = await _bus.TryDeliverAsync(ping, typeof(BusPing), exchange, cancellationToken);
        bool isBack = isSent && (isReceiving || await _answered.WaitAsync(AnswerWait, cancellationToken));
        Volatile.Write(ref _deliveredAt, 0);
        if (isBack && isReceiving)
        {
            NoteAnswer(deliveredAt);
        }
        if (isBack)
        {
            Volatile.Write(ref _restedTicks, 0);
            _outage.Succeeded();
            return;
        }

        _alarm.Raise();
        if (SinceRoundTrip is { } silence)
        {
            string reason = isSent ? "the test message was not received" : "the broker did not accept the test message";
            _outage.Failed(reason).NoRoundTrip(Math.Round((silence - TimeSpan.FromTicks(_restedTicks)).TotalSeconds, 1), reason);
        }
    }
}
