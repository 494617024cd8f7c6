using System.ComponentModel;
using System.Diagnostics;
using Quorate.Executor.Core.Health;
using Quorate.Hosting.Timing;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Health;

/// <summary>Runs one set of heuristics, each at its own interval, and reports the score until disposed.</summary>
internal sealed class HeuristicRunner : IAsyncDisposable
{
    /// <summary>The executor's standard streams are its connection to the guard; a heuristic must not inherit them.</summary>
    private const string Detach = "exec /bin/sh -c \"$1\" </dev/null >/dev/null 2>&1";
    private const int CannotExecute = 126;

    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _gate = new();
    private readonly NodeHealth _health;
    private readonly ILogger _logger;
    private readonly Task _running;
    private HeuristicScore _score;

    public HeuristicRunner(TieBreaker settings, NodeHealth health, ILogger logger)
    {
        (_score, _health, _logger) = (new HeuristicScore(settings) { IsMember = !health.AreHeuristicsPending }, health, logger);
        _running = Task.WhenAll(settings.Heuristics.Select(RepeatAsync));
    }

    /// <summary>True if the settings need no new runner, which would forget the failure counts.</summary>
    public bool Matches(TieBreaker? settings) =>
        settings?.MinScore == _score.Settings.MinScore && settings.Heuristics.SequenceEqual(_score.Settings.Heuristics);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    private Task RepeatAsync(Heuristic heuristic, int index) =>
        new PeriodicLoop(TimeProvider.System).EveryAsync(heuristic.Interval, _ => TryRunAsync(heuristic, index), _stop.Token);

    private async Task TryRunAsync(Heuristic heuristic, int index)
    {
        try
        {
            await RunAsync(heuristic, index);
        }
        catch (Exception failure) when (failure is Win32Exception or AggregateException)
        {
            _logger.HeuristicNotRun(index + 1, failure.Message);
            Record(index, CannotExecute);
        }
    }

    private async Task RunAsync(Heuristic heuristic, int index)
    {
        ProcessStartInfo start = new("/bin/sh", ["-c", Detach, "heuristic", heuristic.Program]) { WorkingDirectory = "/" };
        // The executor's settings include the broker's password.
        start.Environment.Keys.Where(name => name.StartsWith("Quorate__", StringComparison.OrdinalIgnoreCase)).ToList()
            .ForEach(name => start.Environment.Remove(name));
        using Process process = new() { StartInfo = start };
        process.Start();
        try
        {
            await process.WaitForExitAsync(_stop.Token).WaitAsync(heuristic.Timeout, _stop.Token);
            Record(index, process.ExitCode);
        }
        catch (TimeoutException)
        {
            Record(index, exitCode: null);
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }

        // A process in uninterruptible sleep survives the kill. The heuristic stays down, and no second run is started.
        await process.WaitForExitAsync(_stop.Token);
    }

    private void Record(int index, int? exitCode)
    {
        lock (_gate)
        {
            _score = _score.After(index, exitCode);
            if (_score.Problem is { } problem)
            {
                _health.Report(problem);
            }
            else if (_score.IsKnown)
            {
                _health.Clear(TieBreaker.FailedCheck);
            }

            _health.AreHeuristicsPending &= !_score.IsKnown;
        }
    }
}
