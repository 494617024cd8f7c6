namespace Quorate.Contracts.V1;

/// <summary>A component raised a numbered message. See docs/messages.md.</summary>
public sealed record MessageRaised : IEvent
{
    public required int Number { get; init; }

    /// <summary>The message text, as logged.</summary>
    public required string Text { get; init; }

    public required DateTimeOffset At { get; init; }

    /// <summary>The component that raised it: <c>quorum scheduler executor rmtab cli</c>.</summary>
    public required string Component { get; init; }

    public ServiceName? Service { get; init; }

    public NodeName? Node { get; init; }

    /// <summary>The failed action with its output, in message 1352.</summary>
    public AgentRun? Run { get; init; }
}
