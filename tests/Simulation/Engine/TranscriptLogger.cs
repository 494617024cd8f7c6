using Microsoft.Extensions.Logging;

namespace Quorate.Tests.Simulation.Engine;

/// <summary>Writes a process's log to the transcript. An error is a violation: injected faults justify warnings only.</summary>
internal sealed class TranscriptLogger<T>(World world, Life life) : ILogger<T>
{
    public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= (world.IsTold ? LogLevel.Warning : LogLevel.Error);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        world.Tell($"{life}: {formatter(state, exception)}");
        if (logLevel >= LogLevel.Error)
        {
            world.Violate($"{life}: {formatter(state, exception)} {exception}");
        }
    }
}
