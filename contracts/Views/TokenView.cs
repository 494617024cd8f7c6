using System.Text.Json.Serialization;

namespace Quorate.Contracts.Views;

/// <summary>A token of the HTTP API.</summary>
public sealed record TokenView
{
    public required string Name { get; init; }

    public required string Role { get; init; }

    /// <inheritdoc cref="CallerView.Services"/>
    public IReadOnlyList<ServiceName>? Services { get; init; }

    /// <summary><c>cluster</c>; <c>file</c> for the file of the scheduler that responded; <c>machine</c> for a node's own.</summary>
    public required string Source { get; init; }

    /// <summary>Null if it does not expire.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>False once it has expired or was revoked.</summary>
    public required bool IsValid { get; init; }

    /// <summary>The secret, only in the response that creates it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Token { get; init; }
}
