using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Model.Deltas;

/// <summary>What a configuration change does to one service, as every interface reports it.</summary>
/// <param name="Name">The service.</param>
/// <param name="Delta">How its definition differs; null if the change affects it only through other services or placement rules.</param>
/// <param name="Verb">Such as <c>is adjusted</c>.</param>
/// <param name="Reason">Continues the sentence after a colon.</param>
/// <param name="Operations">In the order in which they are performed.</param>
public sealed record ServiceEffect(
    ServiceName Name, ServiceDelta? Delta, string Verb, string Reason, IReadOnlyList<ResourceOperationView> Operations)
{
    /// <summary>The simulated outcome; null if two files were compared without a cluster.</summary>
    public SimulatedServiceView? Outcome { get; init; }

    /// <summary>The effect in one line.</summary>
    public string Heading => $"{Name} {Verb}: {Reason}";
}
