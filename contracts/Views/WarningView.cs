using System.Text.Json.Serialization;

namespace Quorate.Contracts.Views;

/// <summary>A current condition that needs an operator's attention. It disappears when its cause is fixed.</summary>
public sealed record WarningView
{
    /// <summary>A stable identifier for programs, such as <c>state-disk</c>.</summary>
    public required string Kind { get; init; }

    /// <summary>The node, service or device concerned; null for the whole cluster.</summary>
    public string? Subject { get; init; }

    /// <summary>The complete message, including the subject.</summary>
    public required string Text { get; init; }

    /// <summary>The <see cref="FindingView.Code"/>, where it is more specific than the kind.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Code { get; init; }
}
