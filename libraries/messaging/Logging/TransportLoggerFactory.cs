using Microsoft.Extensions.Logging;
using Quorate.Hosting.Bus;

namespace Quorate.Hosting.Logging;

/// <summary>Gives MassTransit a <see cref="TransportLogger"/> for each category, for the life of one connection.</summary>
internal sealed class TransportLoggerFactory(ILoggerFactory inner, Task connectionEnd) : ILoggerFactory
{
    private readonly OutageLog _causes = new(inner.CreateLogger<BusConnection>(), "The broker", TimeProvider.System);

    public ILogger CreateLogger(string categoryName) => new TransportLogger(inner.CreateLogger(categoryName), _causes, connectionEnd);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
        // The host owns the inner factory.
    }
}
