using System.Text.Json.Serialization;

namespace Quorate.Contracts.Views;

/// <summary>One state transition in the history of a service.</summary>
public sealed record TransitionView
{
    public required long Id { get; init; }

    public required DateTimeOffset At { get; init; }

    public required ServiceState From { get; init; }

    public required ServiceState To { get; init; }

    public NodeName? Owner { get; init; }

    public required long Epoch { get; init; }

    public required string Reason { get; init; }

    /// <summary>The request or event that caused the transition.</summary>
    public required string Cause { get; init; }

    /// <summary>In the history of a whole clone: the instance or the role.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ServiceName? Member { get; init; }
}
