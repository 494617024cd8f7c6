namespace Quorate.Contracts.Views;

/// <summary>The result of replaying or dropping parked messages.</summary>
public sealed record ParkedActionView
{
    /// <summary>The messages that were replayed or dropped.</summary>
    public required IReadOnlyList<ParkedMessageView> Done { get; init; }

    /// <summary>The errors for the remaining messages; empty on success.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];
}
