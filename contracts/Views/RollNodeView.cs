namespace Quorate.Contracts.Views;

/// <summary>One node of a <see cref="RollView"/>.</summary>
public sealed record RollNodeView
{
    public required NodeName Name { get; init; }

    /// <summary><c>waiting deciding draining running rebooting rejoining returning done</c>, in this order.</summary>
    public required string Step { get; init; }

    /// <summary>The exit status of the command; null if it is not known.</summary>
    public int? ExitCode { get; init; }

    /// <summary>The end of the command's output. Only an operator gets it, and only over HTTP.</summary>
    public string? Output { get; init; }
}
