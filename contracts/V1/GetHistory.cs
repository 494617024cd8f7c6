using System.Text.Json.Serialization;

namespace Quorate.Contracts.V1;

/// <summary>
/// Query the transitions of a service. The response is <see cref="ServiceHistory"/>, or <see cref="NotFound"/> for an unknown service.
/// </summary>
public sealed record GetHistory : IQuery
{
    /// <summary>How many are given when nothing else is asked.</summary>
    public const int LastDefault = 100;

    /// <summary>How many are given at most.</summary>
    public const int LastMax = 1000;

    /// <summary>A name without ':' means <c>service:NAME</c>.</summary>
    public required ServiceName Service { get; init; }

    /// <summary>The number of most recent transitions to return, clamped to the range 1 to 1000.</summary>
    [JsonConverter(typeof(HistoryLengthConverter))]
    public int Last { get; init; } = LastDefault;

    /// <summary>For pagination: return only transitions older than this id. Null starts at the newest.</summary>
    public long? Before { get; init; }
}
