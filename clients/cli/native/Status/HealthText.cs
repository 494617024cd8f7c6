using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Status;

/// <summary>Describes the health of a service.</summary>
internal static class HealthText
{
    /// <summary>The health as JSON spells it, or "-".</summary>
    public static string Word(ServiceHealth? health) => health?.ToString().ToLowerInvariant() ?? "-";

    /// <summary>The name, health, owner and reason.</summary>
    public static string Sentence(ServiceView service) =>
        $"{service.Name} is {Word(service.Health)}{(service.Owner is { } owner ? $" (owner {owner})" : "")}: {service.HealthReason}";

    /// <summary>The health, with its reason unless the reason of the state says the same.</summary>
    public static string Summary(ServiceView service) =>
        Word(service.Health) + (service.HealthReason is { } reason && reason != service.Reason ? $": {reason}" : "");

    /// <summary>True if the state alone would wrongly suggest that the service runs.</summary>
    public static bool ContradictsState(ServiceView service) =>
        service is { Health: ServiceHealth.Unknown or ServiceHealth.Down, State: ServiceState.Started or ServiceState.Migrating };

    /// <summary>The reasons for the health and for the state, without repetition.</summary>
    public static string Reasons(ServiceView service) => service.HealthReason switch
    {
        null => service.Reason,
        var reason when reason.Contains(service.Reason, StringComparison.Ordinal) => reason,
        var reason when service.Health == ServiceHealth.Unknown || ContradictsState(service) =>
            $"{reason} (before that: {service.Reason})",
        _ when service.Flags.Contains("partial") || service.Flags.Contains("migration-failed") => service.Reason, // it names the cause
        var reason => reason,
    };
}
