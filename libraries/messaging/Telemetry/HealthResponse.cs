using System.Text.Json.Serialization;

namespace Quorate.Hosting.Telemetry;

/// <summary>The body of <c>/health/live</c> and <c>/health/ready</c>.</summary>
internal sealed record HealthResponse(
    string Status, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string[]? Reasons = null);
