namespace Quorate.Client.Bus;

/// <summary>The options of <see cref="QuorateBusClient"/>.</summary>
public sealed class BusOptions : ClientOptions
{
    /// <summary>The cluster's <c>Quorate__BusPrefix</c>, which precedes the names of exchanges and queues. Empty by default.</summary>
    public string? Prefix { get; init; }
}
