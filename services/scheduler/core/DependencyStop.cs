using System.Text.Json.Serialization;
using Quorate.Contracts;

namespace Quorate.Scheduler.Core;

/// <summary>Marks a service that was stopped ahead of the planned stop of a hard dependency.</summary>
/// <param name="Dependency">The service whose stop was planned.</param>
/// <param name="Node">Where it ran, and prefers to start again.</param>
public sealed record DependencyStop(ServiceName Dependency, NodeName? Node)
{
    /// <summary>True once the service could not start again. It then waits for room like any other service.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool HasReleasedRoom { get; init; }
}
