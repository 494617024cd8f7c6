namespace Quorate.Client.Bus;

/// <summary>The options of <see cref="QuorateBusClient"/>.</summary>
public sealed class BusOptions : ClientOptions
{
    /// <summary>The cluster's <c>Quorate__BusPrefix</c>, which precedes the names of exchanges and queues. Empty by default.</summary>
    public string? Prefix { get; init; }

    /// <summary>For the broker user <c>responder</c>: the API token that permits its commands, and is recorded as their author.</summary>
    public string? Token { get; init; }
}
