namespace Quorate.Contracts.V1;

/// <summary>Tells an executor to start the command of a roll, unless it has done so before. Repeated if lost.</summary>
public sealed record RunRollCommand
{
    /// <summary>The id of the roll.</summary>
    public required string Roll { get; init; }

    public required string Command { get; init; }
}
