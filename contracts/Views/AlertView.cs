using System.Text.Json.Serialization;

namespace Quorate.Contracts.Views;

/// <summary>The JSON document that an alert webhook or script receives.</summary>
public sealed record AlertView
{
    /// <summary>The same in every delivery of this alert.</summary>
    public required string Id { get; init; }

    /// <summary>The time of the event.</summary>
    public required DateTimeOffset At { get; init; }

    public required string Cluster { get; init; }

    /// <summary><c>service</c>, <c>node</c>, <c>fencing</c> or <c>cluster</c>.</summary>
    public required string Kind { get; init; }

    /// <summary>What happened, such as <c>failed</c> or <c>lost</c>.</summary>
    public required string Event { get; init; }

    /// <summary><c>info</c>, <c>warning</c> or <c>critical</c>.</summary>
    public required string Severity { get; init; }

    public ServiceName? Service { get; init; }

    public NodeName? Node { get; init; }

    public required string Text { get; init; }

    /// <summary>The <see cref="ProblemView.Kind"/> of a problem that began or ended; omitted in other alerts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Problem { get; init; }

    /// <summary>The <see cref="FindingView.Code"/> of the cause of an incident; omitted in other alerts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Code { get; init; }

    /// <summary>The same in all alerts of one incident; omitted in other alerts.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Incident { get; init; }

    /// <summary>The severity of the incident's previous alert; omitted in its first.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FormerSeverity { get; init; }

    /// <summary>The services that the incident has affected; omitted if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ServiceName>? Services { get; init; }
}
