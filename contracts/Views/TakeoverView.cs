namespace Quorate.Contracts.Views;

/// <summary>One service in a <see cref="FailoverView"/>.</summary>
public sealed record TakeoverView
{
    public required ServiceName Service { get; init; }

    /// <summary>The new owner; null if the service has not started again, or was disabled first.</summary>
    public NodeName? Node { get; init; }

    /// <summary>When the start on <see cref="Node"/> completed.</summary>
    public DateTimeOffset? StartedAt { get; init; }
}
