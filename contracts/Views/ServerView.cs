namespace Quorate.Contracts.Views;

/// <summary>A machine that runs the control plane of a cluster that <c>quorate init</c> created.</summary>
public sealed record ServerView
{
    public required string Name { get; init; }

    /// <summary><c>up</c>, <c>degraded</c> or <c>unknown</c>.</summary>
    public required string State { get; init; }

    /// <summary>Those of <c>etcd</c>, <c>database</c> and <c>broker</c> that Quorate runs on the servers.</summary>
    public required IReadOnlyList<string> Engines { get; init; }

    public required IReadOnlyList<ProblemView> Problems { get; init; }
}
