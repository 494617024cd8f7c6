using Microsoft.Extensions.Logging;

namespace Quorate.Hosting.Logging;

/// <summary>Writes every event at debug level, with its id and text.</summary>
internal sealed class DebugLevelLogger(ILogger inner) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(LogLevel.Debug);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        inner.Log(LogLevel.Debug, eventId, state, exception, formatter);
}
