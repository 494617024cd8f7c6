namespace Quorate.Client;

/// <summary>The options of one command.</summary>
public record CommandOptions
{
    /// <summary>
    /// The idempotency key, 1 to 200 characters. By default each call gets a new one. Set it to make a command safe to repeat after
    /// your program restarts.
    /// </summary>
    public string? RequestId { get; init; }

    /// <summary>How long to wait for the result; by default <see cref="ClientOptions.CommandTimeout"/>.</summary>
    public TimeSpan? Timeout { get; init; }
}
