namespace Quorate.Contracts.Views;

/// <summary>The simulated result of a command.</summary>
public sealed record SimulatedAnswerView
{
    /// <summary><c>enable</c>, <c>disable</c> or <c>relocate</c>.</summary>
    public required string Command { get; init; }

    public required ServiceName Service { get; init; }

    public required ResultCode Result { get; init; }

    /// <summary>True if the command would not be attempted.</summary>
    public required bool IsRefused { get; init; }

    /// <summary>The reasons for the result.</summary>
    public required IReadOnlyList<string> Reasons { get; init; }
}
