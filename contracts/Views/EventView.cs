using System.Text.Json;

namespace Quorate.Contracts.Views;

/// <summary>A cluster event, from <c>GET /api/events</c> or <c>quorate events</c>.</summary>
public sealed record EventView
{
    /// <summary>An opaque position in the event log, for <c>Last-Event-ID</c> and <c>?after=</c>.</summary>
    public required string Id { get; init; }

    public required DateTimeOffset At { get; init; }

    /// <summary>
    /// <c>transition</c>, <c>membership</c>, <c>message</c>, <c>operation</c>, <c>fencing</c> or <c>problem</c>; <c>gap</c> if the
    /// requested events are unknown or have expired.
    /// </summary>
    public required string Kind { get; init; }

    public ServiceName? Service { get; init; }

    public NodeName? Node { get; init; }

    /// <summary>What happened, in a sentence.</summary>
    public required string Text { get; init; }

    /// <summary>Who gave the command behind an <c>operation</c> or <c>transition</c>; null if unknown, and for other kinds.</summary>
    public string? Author { get; init; }

    /// <inheritdoc cref="OperationView.ReportedLogin"/>
    public string? ReportedLogin { get; init; }

    /// <summary>The corresponding bus message; null for a gap.</summary>
    public JsonElement? Details { get; init; }
}
