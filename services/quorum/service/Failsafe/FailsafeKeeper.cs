using System.Collections.Immutable;
using System.Threading.Channels;
using Quorate.Contracts.V1;
using Quorate.Hosting.Telemetry;
using Quorate.Hosting.Timing;
using Quorate.Quorum.Core;
using Quorate.Quorum.Core.Failsafe;

namespace Quorate.Quorum.Service.Failsafe;

/// <summary>Holds this replica's <see cref="FailsafeLedger"/> and saves it in the background; no caller waits for the disk.</summary>
internal sealed class FailsafeKeeper : BackgroundService, IDegradation
{
    private readonly Channel<bool> _saveRequests = Channel.CreateBounded<bool>(1);
    private readonly Lock _gate = new();
    private readonly IFailsafeFiles _files;
    private readonly TimeProvider _time;
    private readonly ILogger<FailsafeKeeper> _logger;
    private volatile FailsafeLedger _ledger;
    private volatile string? _failure;

    public FailsafeKeeper(IFailsafeFiles files, TimeProvider time, ILogger<FailsafeKeeper> logger)
    {
        (_files, _time, _logger, Begun) = (files, time, logger, time.GetTimestamp());
        ImmutableArray<KnownLease> leases = [];
        try
        {
            Id = files.ReadId();
            leases = Id is null ? [] : files.ReadLeases();
        }
        catch (Exception failure) when (FailsafeFiles.IsFailure(failure))
        {
            Fail(failure);
        }

        _ledger = new FailsafeLedger(Id ?? "", leases);
    }

    /// <summary>Null without a usable state directory. Such a replica neither extends nor reports, but waits for reports.</summary>
    public string? Id { get; }

    /// <summary>The timestamp from which this replica's monotonic clock counts.</summary>
    public long Begun { get; }

    public FailsafeLedger Ledger => _ledger;

    /// <inheritdoc/>
    public IReadOnlyList<string> Degradations => _failure is { } failure ? [$"failsafe cannot use the state directory: {failure}"] : [];

    /// <summary>Extends a lease if it is open. The check and the timestamp are atomic with respect to closing.</summary>
    public HeartbeatAnswer? Extend(NodeHeartbeat heartbeat, bool isRoutine = false)
    {
        lock (_gate)
        {
            (FailsafeLedger next, HeartbeatAnswer? answer) = _ledger.Extend(heartbeat, _time.GetElapsedTime(Begun), isRoutine);
            _ledger = next;
            return answer;
        }
    }

    /// <summary>Takes note of the incarnations that a heartbeat confirms as ended.</summary>
    public FailsafeLedger Take(NodeHeartbeat heartbeat)
    {
        lock (_gate)
        {
            return _ledger = _ledger.WithHeartbeat(heartbeat);
        }
    }

    /// <summary>Opens and closes leases as the database has them.</summary>
    public FailsafeLedger Take(Reading reading)
    {
        lock (_gate)
        {
            _ledger = _ledger.WithReading(reading);
            if (Id is not null && (_ledger.SavedVersion != _ledger.Version || _failure is not null))
            {
                _saveRequests.Writer.TryWrite(true);
            }

            return _ledger;
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    /// <summary>Nothing is saved at the end, because a version that is not saved has not been reported.</summary>
    public Task RunAsync(CancellationToken stoppingToken) => new PeriodicLoop(_time) { PausesFirst = true }
        .RunAsync(_ => SaveAsync(), async token => await _saveRequests.Reader.ReadAsync(token), stoppingToken);

    private async Task SaveAsync()
    {
        FailsafeLedger saving = _ledger;
        if (await TryAsync(() => _files.WriteLeasesAsync(saving.Leases)))
        {
            _failure = null;
        }
        else if (!await TryAsync(_files.ClearLeasesAsync))
        {
            return;
        }

        lock (_gate)
        {
            _ledger = _ledger with { SavedVersion = saving.Version };
        }
    }

    private async Task<bool> TryAsync(Func<Task> write)
    {
        try
        {
            await write();
            return true;
        }
        catch (Exception failure) when (FailsafeFiles.IsFailure(failure))
        {
            Fail(failure);
            return false;
        }
    }

    private void Fail(Exception failure)
    {
        if (_failure is null)
        {
            _logger.FailsafeStateUnusable(failure.Message);
        }

        _failure = failure.Message;
    }
}
