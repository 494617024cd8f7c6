using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Quorate.Hosting.Timing;

namespace Quorate.Tests.Integration.Hosting;

public sealed class When_work_is_periodic : IDisposable
{
    private const int FailureId = 1, RecoveryId = 1571;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _time = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly RecordedEvents _log = new();

    public void Dispose() => _stop.Dispose();

    [Theory, InlineData(false, "round pause round pause"), InlineData(true, "pause round pause round")]
    public async Task Rounds_and_pauses_alternate_until_the_loop_is_stopped(bool pausesFirst, string expected)
    {
        List<string> steps = [];

        await new PeriodicLoop(_time) { PausesFirst = pausesFirst }.RunAsync(_ => StepAsync("round"), _ => StepAsync("pause"), _stop.Token);

        Assert.Equal(expected, string.Join(' ', steps));

        async Task StepAsync(string step)
        {
            _stop.Token.ThrowIfCancellationRequested();
            steps.Add(step);
            await (steps.Count == 4 ? _stop.CancelAsync() : Task.CompletedTask);
        }
    }

    [Fact]
    public async Task The_duration_of_a_round_counts_toward_the_interval()
    {
        DateTimeOffset start = _time.GetUtcNow();
        List<TimeSpan> begun = [];
        Task running = new PeriodicLoop(_time).EveryAsync(Interval, RoundAsync, _stop.Token);

        _time.Advance(Interval / 2);
        await running.WaitAsync(Timeout);

        Assert.Equal([TimeSpan.Zero, Interval], begun);

        async Task RoundAsync(CancellationToken token)
        {
            begun.Add(_time.GetUtcNow() - start);
            _time.Advance(Interval / 2);
            await (begun.Count == 2 ? _stop.CancelAsync() : Task.CompletedTask);
        }
    }

    [Fact]
    public async Task An_outage_is_logged_at_its_beginning_and_its_end()
    {
        PeriodicLoop loop = LoggingLoop();
        List<bool> failed = [];

        await loop.RunAsync(_ => failed.Count < 3 ? throw new TimeoutException() : Task.CompletedTask, PauseAsync, _stop.Token);

        Assert.Equal([true, true, true, false, false], failed);
        Assert.Equal([FailureId, RecoveryId], _log.Ids);

        Task PauseAsync(CancellationToken token)
        {
            failed.Add(loop.Failure is not null);
            return failed.Count == 5 ? _stop.CancelAsync() : Task.CompletedTask;
        }
    }

    [Fact]
    public Task Any_other_failure_ends_the_loop() => Assert.ThrowsAsync<InvalidOperationException>(() =>
        LoggingLoop().RunAsync(_ => throw new InvalidOperationException(), _ => _stop.CancelAsync(), _stop.Token));

    [Fact]
    public Task An_outage_ends_a_loop_that_cannot_log_it() => Assert.ThrowsAsync<TimeoutException>(() =>
        new PeriodicLoop(_time).RunAsync(_ => throw new TimeoutException(), _ => _stop.CancelAsync(), _stop.Token));

    private PeriodicLoop LoggingLoop() => new("Work", _time, _log)
    {
        LogFailure = (logger, reason) => logger.Log(LogLevel.Warning, FailureId, reason, null, (text, _) => text),
    };

    private sealed class RecordedEvents : ILogger
    {
        public List<int> Ids { get; } = [];

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel > LogLevel.Debug;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                Ids.Add(eventId.Id);
            }
        }
    }
}
