using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Core;

/// <summary>The rules for a service that lacks a configured resource. See <c>docs/decisions/0022-incomplete-services.md</c>.</summary>
public static class IncompleteServices
{
    private const int ListedMax = 5;

    /// <summary>Names the missing resources and the remedy; null for a service that is complete or not configured.</summary>
    public static string? Describe(ServiceDefinition? definition) => definition is { MissingResources: { IsEmpty: false } missing }
        ? $"the service is incomplete: it lacks {List(missing)}; correct cluster.conf (quorate validate) and apply it"
        : null;

    /// <summary>Why the service has the flag <c>incomplete</c>; null if it does not.</summary>
    public static string? FlagReason(ServiceRecord record) => record.IncompleteReason ?? (record.NotStarted is { } resources
        ? $"the service is incomplete: an earlier release started it without {resources}; restart the service"
        : null);

    /// <summary>True if the owner reports other resources as not started. Halfway through a reconfiguration that is expected.</summary>
    public static bool IsNews(ServiceRecord record, InventoryEntry entry) =>
        record.PrunedFor is null && entry.NotStarted != record.NotStarted;

    /// <summary>The reason that status shows.</summary>
    public static string StatusReason(ServiceRecord record) =>
        DeferredStop.Reason(record) + (FlagReason(record) is { } reason && reason != record.Reason ? $"; {reason}" : "")
        + NodeBans.Suffix(record);

    /// <summary>True if the service has run and no operator has stopped it since. It is then recovered even if it is incomplete.</summary>
    public static bool IsInUse(ServiceRecord record) => record is { Owner: not null } or
    {
        LastOwner: not null, State: ServiceState.Stopped or ServiceState.Recovering,
        AwaitsTransition: false, AwaitsOperator: false, IsRemoved: false,
    };

    /// <summary>Why a configuration must be refused: a mistyped element would take a resource from a service in use. Else null.</summary>
    public static string? ObjectionTo(ClusterConfiguration offered, ClusterConfiguration current, ServiceRecord record)
    {
        if (!IsInUse(record) || current.FindService(record.Name) is not { } before
            || Successor(offered, current, record.Name) is not { MissingResources.IsEmpty: false } after)
        {
            return null;
        }

        ImmutableArray<string> lost = [.. Labels(before).Except(Labels(after))];
        return lost.IsEmpty || after.MissingResources.Length <= before.MissingResources.Length
            ? null
            : $"{record.Name} would lose {List(lost)} because of {List(after.MissingResources)}; "
                + "correct the element, or disable the service first";
    }

    /// <summary>The service's new definition, or the placeholder it became because its own element is mistyped.</summary>
    private static ServiceDefinition? Successor(ClusterConfiguration offered, ClusterConfiguration current, ServiceName name) =>
        offered.FindService(name) ?? offered.Services.FirstOrDefault(
            service => service.IsPlaceholder && service.Name.Name == name.Name && current.FindService(service.Name) is null);

    private static IEnumerable<string> Labels(ServiceDefinition service) => ResourceOrder.Start(service.Tree).Select(node => node.Label);

    private static string List(ImmutableArray<string> items) =>
        string.Join(", ", items.Take(ListedMax)) + (items.Length > ListedMax ? $" and {items.Length - ListedMax} more" : "");
}
