namespace Quorate.Contracts.Views;

/// <summary>The caller's identity, from <c>GET /api/whoami</c>.</summary>
public sealed record CallerView
{
    /// <summary>The token's name; null if the API requires no token.</summary>
    public string? Name { get; init; }

    /// <summary><c>operator</c>, <c>responder</c> or <c>observer</c>.</summary>
    public required string Role { get; init; }

    /// <summary>The only services that a responder may control; null for no limit.</summary>
    public IReadOnlyList<ServiceName>? Services { get; init; }
}
