namespace Quorate.Contracts.Views;

/// <summary>An error or warning about a configuration.</summary>
public sealed record ConfigurationFindingView
{
    /// <summary>From 1; 0 for the whole file.</summary>
    public required int Line { get; init; }

    /// <summary><c>error</c> or <c>warning</c>.</summary>
    public required string Severity { get; init; }

    /// <summary>Such as <c>Q1060</c> or <c>#66</c>.</summary>
    public required string Code { get; init; }

    public required string Text { get; init; }

    /// <summary>True unless the active configuration has the same warning. An error is always new.</summary>
    public bool IsNew { get; init; }
}
