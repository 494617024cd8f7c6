using Quorate.Contracts.Catalogue;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Timing;
using Quorate.Model;

namespace Quorate.Executor.Service.Health;

/// <summary>Raises #1382 while the guard cannot begin an incarnation. A node without one sends no heartbeat that could say why.</summary>
internal sealed class JoinBlockReporter : BackgroundService
{
    private const int TextLengthMax = 1_000;

    /// <summary>The message is repeated, because status shows only a recent one that is newer than the node's state.</summary>
    private const long PauseMinMilliseconds = 5_000;
    private const long PauseMaxMilliseconds = 60_000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly SessionParts _parts;
    private readonly ChangeSignal _blocked = new();
    private volatile string? _reason;
    private string? _raised;
    private long _pause;
    private long _due;

    /// <summary>Subscribes here, before any hosted service starts to read from the guard.</summary>
    public JoinBlockReporter(SessionParts parts)
    {
        _parts = parts;
        parts.Guard.Unproven += Take;
        parts.Guard.HelloReceived += _ => _reason = null;
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new PeriodicLoop(_parts.Clock) { PausesFirst = true }.RunAsync(_ => ReportAsync(), PauseAsync, stoppingToken);

    private async Task PauseAsync(CancellationToken cancellation)
    {
        Task blocked = _blocked.Next;
        await (_reason is null && _raised is null ? blocked.WaitAsync(cancellation) : Task.CompletedTask);
        await _parts.Clock.DelayAsync(PollInterval, cancellation);
    }

    private Task ReportAsync()
    {
        string? reason = _reason;
        if (reason is not null && (reason != _raised || _parts.Clock.Now >= _due))
        {
            _parts.Messages.Raise(CatalogueMessage.NodeCannotJoin, service: null, _parts.Settings.Node, reason);
            _pause = reason != _raised ? PauseMinMilliseconds : Math.Min(_pause * 2, PauseMaxMilliseconds);
            _due = _parts.Clock.Now + _pause;
        }

        _raised = reason;
        return Task.CompletedTask;
    }

    private void Take(GuardReport.Unproven report)
    {
        if (report.BlocksJoining)
        {
            _reason = PlainText.Shorten(PlainText.Line(string.Join("; ", report.Reasons)), TextLengthMax);
            _blocked.Raise();
        }
    }
}
