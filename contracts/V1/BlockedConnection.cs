namespace Quorate.Contracts.V1;

/// <summary>A port of Quorate on one machine to which another could not open a new connection.</summary>
public sealed record BlockedConnection
{
    /// <summary>The machine that tried.</summary>
    public required string From { get; init; }

    /// <summary>The machine with the port.</summary>
    public required string To { get; init; }

    /// <summary>The TCP port.</summary>
    public required int Port { get; init; }

    /// <summary>The error of the attempt, without a final period.</summary>
    public required string Reason { get; init; }
}
