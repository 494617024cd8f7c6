using Quorate.Contracts.Views;

namespace Quorate.Contracts.V1;

/// <summary>Query one service. The response is <see cref="ServiceView"/>, or <see cref="NotFound"/> for an unknown service.</summary>
public sealed record GetService : IQuery
{
    /// <summary>A name without ':' means <c>service:NAME</c>.</summary>
    public required ServiceName Service { get; init; }

    /// <summary>Selects another response: <c>why</c>, <c>resources</c> or <c>logs</c>, as the HTTP routes of these names.</summary>
    public string? View { get; init; }
}
