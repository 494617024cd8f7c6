namespace Quorate.Contracts.Views;

/// <summary>A replica or server of the control plane.</summary>
public sealed record ComponentView
{
    /// <summary>The replica's name, the broker's host and port, or the database engine.</summary>
    public required string Name { get; init; }

    /// <summary><c>up</c>, <c>degraded</c>, <c>unreachable</c> or <c>unknown</c>.</summary>
    public required string State { get; init; }

    /// <summary>An explanation for people; may be null.</summary>
    public string? Detail { get; init; }
}
