namespace Quorate.Contracts.V1;

/// <summary>What has become of the command of a roll on one node. Part of <see cref="NodeInspection"/>.</summary>
public sealed record RollCommandStatus
{
    /// <summary><c>new</c>, <c>running</c>, <c>exited</c>, <c>unknown</c>, or <c>unsupported</c> on a node without systemd.</summary>
    public required string State { get; init; }

    public int? ExitCode { get; init; }

    /// <summary>True if the command has exited, and the machine will shut down at a set time.</summary>
    public bool? IsShutdownScheduled { get; init; }

    /// <summary>The end of its standard output and error.</summary>
    public string? Output { get; init; }
}
