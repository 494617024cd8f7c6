using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Quorate.Tests.Integration.Hosting;

/// <summary>Records the events of all categories, including those of libraries, with their exceptions.</summary>
internal sealed class RecordingLogger : ILoggerProvider, ILogger
{
    public ConcurrentQueue<Line> Lines { get; } = [];

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        Lines.Enqueue(new Line(logLevel, eventId.Id, formatter(state, exception), exception));

    public void Dispose()
    {
        // The lines stay readable after the host has stopped.
    }

    public sealed record Line(LogLevel Level, int Id, string Text, Exception? Failure);
}
