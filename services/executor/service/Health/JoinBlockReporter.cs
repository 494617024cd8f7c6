using Quorate.Contracts.Catalogue;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Service.Sessions;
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
    private volatile string? _reason;

    /// <summary>Subscribes here, before any hosted service starts to read from the guard.</summary>
    public JoinBlockReporter(SessionParts parts)
    {
        _parts = parts;
        parts.Guard.Unproven += Take;
        parts.Guard.HelloReceived += _ => _reason = null;
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using PeriodicTimer timer = new(PollInterval);
        (string? raised, long pause, long due) = (null, 0, 0);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            string? reason = _reason;
            if (reason is not null && (reason != raised || _parts.Clock.Now >= due))
            {
                _parts.Messages.Raise(CatalogueMessage.NodeCannotJoin, service: null, _parts.Settings.Node, reason);
                pause = reason != raised ? PauseMinMilliseconds : Math.Min(pause * 2, PauseMaxMilliseconds);
                due = _parts.Clock.Now + pause;
            }

            raised = reason;
        }
    }

    private void Take(GuardReport.Unproven report)
    {
        if (report.BlocksJoining)
        {
            _reason = PlainText.Shorten(PlainText.Line(string.Join("; ", report.Reasons)), TextLengthMax);
        }
    }
}
