using Microsoft.Extensions.Logging;
using Quorate.Contracts.Catalogue;
using Quorate.Hosting.Logging;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>Source: docs/messages.md.</summary>
public sealed class When_a_numbered_message_is_logged
{
    [Theory]
    [InlineData(CatalogueMessage.InterventionRequired, "", "Critical 4 InterventionRequired [] #4: Administrator intervention required.")]
    [InlineData(CatalogueMessage.MarkFailedLockFailed, "{busy}",
        "Error 10055 MarkFailedLockFailed [Error] #55: Unable to obtain cluster lock: {busy}")]
    [InlineData(CatalogueMessage.StartFailed, "web 1",
        "Warning 68 StartFailed [Service ExitCode] #68: Failed to start web; return value: 1")]
    public void It_has_the_level_id_fields_and_text_of_the_catalogue(CatalogueMessage message, string values, string expected)
    {
        LastLine logger = new();

        logger.Catalogued(message, values.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal(expected, logger.Text);
    }

    private sealed class LastLine : ILogger
    {
        public string? Text { get; private set; }

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            IEnumerable<string> fields = (state as IEnumerable<KeyValuePair<string, object?>> ?? []).Select(field => field.Key).SkipLast(1);
            Text = $"{logLevel} {eventId.Id} {eventId.Name} [{string.Join(' ', fields)}] {formatter(state, exception)}";
        }
    }
}
