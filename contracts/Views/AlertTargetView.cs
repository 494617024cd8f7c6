namespace Quorate.Contracts.Views;

/// <summary>A receiver of alerts, without its secrets.</summary>
public sealed record AlertTargetView
{
    public required string Name { get; init; }

    /// <summary><c>mail</c>, <c>webhook</c>, <c>alertmanager</c> or <c>script</c>.</summary>
    public required string Type { get; init; }

    /// <summary>The recipients, the script, or only the scheme and the host of a URL.</summary>
    public required string Destination { get; init; }

    public required string Severity { get; init; }

    public required string Kinds { get; init; }

    /// <summary><c>cluster</c>, or <c>settings</c> for one that only this scheduler's settings name.</summary>
    public required string Source { get; init; }

    /// <summary>After a test, whether the receiver accepted the alert.</summary>
    public bool? IsAccepted { get; init; }

    /// <summary>The receiver's response to a test, or why deliveries fail; otherwise null.</summary>
    public string? Response { get; init; }
}
