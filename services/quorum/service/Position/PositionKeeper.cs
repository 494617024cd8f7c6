using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Timing;
using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service.Position;

/// <summary>
/// Writes down how far the database was seen to count, every heartbeat interval and at the end. A task of its own: a disk that hangs must not
/// keep a replica from its beat. What the file misses in between, the nodes' heartbeats know.
/// </summary>
internal sealed class PositionKeeper(IPositionFile file, ReplicaView view, ReplicaTiming timing, TimeProvider time, ILoggerFactory logs)
    : BackgroundService, IDegradation
{
    private readonly ILogger _logger = logs.CreateLogger("Quorate.Quorum.Service.Arbiter.ArbiterKeeper");
    private ArbiterSight _written;
    private volatile string? _failure;

    /// <inheritdoc/>
    public IReadOnlyList<string> Degradations =>
    [
        .. _failure is { } failure ? [$"cannot save the database position to the state directory: {failure}"] : Array.Empty<string>(),
        .. view.Arbiter.IsTrusted ? [] : new[] {
            "the database lost committed data (#1130): no leases are granted, see `quorate arbiter status`" },
        .. view.BeatFailure is { } beat ? new[] {
            $"cannot write the replica heartbeat, so failure detection is paused on this replica: {beat}" } : [],
    ];

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        if (file.IsKept)
        {
            await new PeriodicLoop(time) { PausesFirst = true }
                .RunAsync(_ => WriteAsync(), token => Task.Delay(timing.Current.HeartbeatInterval, time, token), stoppingToken);
            await WriteAsync();
        }
    }

    private async Task WriteAsync()
    {
        ArbiterSight highest = view.Highest;
        if (highest == _written || highest.Era == 0)
        {
            return;
        }

        try
        {
            await file.WriteAsync(highest);
            _written = highest;
            _failure = null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (_failure is null)
            {
                _logger.ArbiterNotWritten(failure.Message);
            }

            _failure = failure.Message;
        }
    }
}
