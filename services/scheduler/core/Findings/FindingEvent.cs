using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Core.Findings;

/// <summary>The details of a stored event of kind <see cref="Kind"/>: an incident begins, changes its severity, or ends.</summary>
/// <param name="Finding">Its cause, with its severity.</param>
/// <param name="HasEnded">True for its end.</param>
internal sealed record FindingEvent(FindingView Finding, bool HasEnded)
{
    public const string Kind = "finding";

    public string? Incident { get; init; }

    /// <summary>The severity before this change; null at the beginning.</summary>
    public string? FormerSeverity { get; init; }

    public IReadOnlyList<ServiceName>? Services { get; init; }

    public static FindingEvent Of(Incident incident, string? formerSeverity = null, bool hasEnded = false) => new(incident.Cause, hasEnded)
    {
        Incident = incident.Id, FormerSeverity = formerSeverity, Services = incident.Services.IsEmpty ? null : incident.Services,
    };
}
