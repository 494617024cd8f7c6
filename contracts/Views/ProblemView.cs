namespace Quorate.Contracts.Views;

/// <summary>A problem of the control plane. Server, kind and severity identify it; the text can change while it lasts.</summary>
public sealed record ProblemView
{
    /// <summary>The machine concerned; null if it is unknown, or for the whole cluster.</summary>
    public string? Server { get; init; }

    /// <summary>The component or resource, such as <c>etcd</c>, <c>database</c>, <c>broker</c> or <c>disk</c>.</summary>
    public required string Kind { get; init; }

    /// <summary><c>down</c>, <c>warning</c> or <c>note</c>.</summary>
    public required string Severity { get; init; }

    /// <summary>Names the machine and the cause, without a final period.</summary>
    public required string Text { get; init; }

    /// <summary>The next step; may be null.</summary>
    public string? Remedy { get; init; }
}
