namespace Quorate.Contracts.Views;

/// <summary>A suggested command.</summary>
public sealed record RemedyView
{
    /// <summary>Quoted for a POSIX shell.</summary>
    public required string Command { get; init; }

    public required string Purpose { get; init; }
}
