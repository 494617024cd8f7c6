using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;

namespace Quorate.Model.Deltas;

/// <summary>Describes a configuration change for <c>config diff</c>, dry runs, previews and the response to the change itself.</summary>
public static class ChangeReport
{
    /// <summary>Begins the line which says that a setting overrides a new lease time. Only a scheduler knows that.</summary>
    internal const string LeaseTimeStays = "the lease time stays at";

    private static readonly ImmutableArray<string> Counted = ["stop", "start", "reconfigure"];

    /// <summary>The services whose definition differs, then the others on which an operation would be performed.</summary>
    /// <param name="delta">The difference between the two configurations.</param>
    /// <param name="outcomes">From a simulation of the change. Without their operations, every service is assumed to be running.</param>
    public static ImmutableArray<ServiceEffect> Of(ConfigurationDelta delta, IReadOnlyList<SimulatedServiceView>? outcomes)
    {
        Dictionary<ServiceName, SimulatedServiceView> simulated =
            (outcomes ?? []).Where(outcome => outcome.Operations is not null).ToDictionary(outcome => outcome.Name);
        return
        [
            .. delta.Services.Select(service => simulated.GetValueOrDefault(service.Name) is { } outcome
                ? Simulated(Assumed(delta, service), outcome)
                : Assumed(delta, service)),
            .. (outcomes ?? []).Where(outcome => outcome is { Operations: [_, ..], IsUnrelated: false } && delta.Find(outcome.Name) is null)
                .Select(outcome => Simulated(new ServiceEffect(outcome.Name, null, "", "", []), outcome)),
        ];
    }

    /// <summary>Each service with its operations, then the changes that stop and start nothing.</summary>
    public static IEnumerable<string> Lines(ConfigurationDelta delta, IReadOnlyList<SimulatedServiceView>? outcomes) => Of(delta, outcomes)
        .SelectMany(effect => effect.Operations.Select(operation => LineOf(effect, operation)).Prepend(effect.Heading))
        .Concat(ElementsOf(delta));

    /// <summary>The same without the operations.</summary>
    public static IEnumerable<string> Headings(ConfigurationDelta delta, IReadOnlyList<SimulatedServiceView>? outcomes) =>
        Of(delta, outcomes).Select(effect => effect.Heading).Concat(ElementsOf(delta));

    /// <summary>An operation as the API shows it.</summary>
    public static ResourceOperationView ViewOf(ServiceName service, ResourceOperation operation, NodeName? node) => new()
    {
        Service = service,
        Resource = operation.Node.Label,
        Action = operation.Kind.ToString().ToLowerInvariant(),
        Reason = operation.Reason,
        Node = node,
    };

    private static IEnumerable<string> ElementsOf(ConfigurationDelta delta) =>
        delta.Elements.Select(element => $"{element.Element} is {element.Kind.ToString().ToLowerInvariant()}: {element.Reason}");

    private static string LineOf(ServiceEffect effect, ResourceOperationView operation) =>
        $"  {operation.Action} {operation.Resource}{(operation.Node == effect.Outcome?.Owner ? "" : $" on {operation.Node}")}: "
        + operation.Reason;

    private static ServiceEffect Assumed(ConfigurationDelta delta, ServiceDelta service)
    {
        if (service.Rename is { Obstacle: null } rename)
        {
            string verbOfRename = rename.OldName == rename.NewName ? "is adjusted"
                : service.Name == rename.OldName ? $"is renamed to {rename.NewName}"
                : $"is renamed from {rename.OldName}";
            return new ServiceEffect(service.Name, service, verbOfRename, "it keeps running; only names change", []);
        }

        TreeDelta plan = service is { Kind: ServiceDeltaKind.Adjusted, Before: { } before, After: { } after }
            ? ChangePlan.Of(delta, before.Tree, after.Tree, [])
            : new TreeDelta(service.Down, service.WaitsForEnable ? [] : service.Up, null);
        ResourceOperationView[] operations = [.. plan.Down.Concat(plan.Up).Select(operation => ViewOf(service.Name, operation, null))];
        (string verb, string reason) = service switch
        {
            { WaitsForEnable: true } => ("is added, not started", service.Reason),
            { Kind: ServiceDeltaKind.Added } => ("is added", service.Reason),
            { Kind: ServiceDeltaKind.Removed } => ("is removed", service.Reason),
            { Kind: ServiceDeltaKind.Replaced, Down.IsEmpty: true } => ("is changed", service.Reason),
            { Kind: ServiceDeltaKind.Replaced } => ("stops and is placed again", service.Reason),
            { After.InClone: not null } when operations.Length > 0 => ("stops and is placed again", "a clone restarts one node at a time"),
            _ => ("is adjusted", Count(operations)),
        };
        return new ServiceEffect(service.Name, service, verb, reason, operations);
    }

    private static ServiceEffect Simulated(ServiceEffect assumed, SimulatedServiceView outcome)
    {
        IReadOnlyList<ResourceOperationView> operations = outcome.Operations ?? [];
        (string verb, string reason) = (assumed.Delta?.Kind, outcome) switch
        {
            (_, { WaitReason: { } wait }) when operations.Count == 0 =>
                ("waits", $"{wait}; afterwards it {assumed.Verb} ({assumed.Reason})"),
            (ServiceDeltaKind.Added or ServiceDeltaKind.Removed, _) when assumed.Delta?.Rename is not null =>
                (assumed.Verb, outcome.Reason),
            (ServiceDeltaKind.Added, { Node: null }) when assumed.Operations.Count > 0 => ("is added, not started", outcome.Reason),
            (ServiceDeltaKind.Removed, { Owner: null }) => (assumed.Verb, assumed.Reason),
            (ServiceDeltaKind.Added or ServiceDeltaKind.Removed, _) =>
                (assumed.Verb, (operations.Count == 0) == (assumed.Operations.Count == 0) ? assumed.Reason : outcome.Reason),
            (_, { Action: "move" }) => ($"moves to {outcome.Node}", outcome.Reason),
            (_, { Action: "migrate" }) => ($"migrates to {outcome.Node}", outcome.Reason),
            (_, { Action: "start" }) => ($"starts on {outcome.Node}", outcome.Reason),
            (_, { Action: "stop" }) => ("stops", outcome.Reason),
            (_, { Action: "none" }) => ("is changed", "it is not running, so nothing stops or starts"),
            (ServiceDeltaKind.Replaced, _) when (operations.Count == 0) == (assumed.Operations.Count == 0) =>
                (assumed.Verb, assumed.Reason),
            (_, { Action: "restart" }) => ("restarts", outcome.Reason),
            _ => ("is adjusted", Count(operations)),
        };
        return assumed with { Verb = verb, Reason = reason, Operations = operations, Outcome = outcome };
    }

    private static string Count(IReadOnlyList<ResourceOperationView> operations)
    {
        IEnumerable<string> counts =
            from action in Counted
            let count = operations.Count(operation => operation.Action == action)
            where count > 0
            select string.Create(CultureInfo.InvariantCulture, $"{count} {action}");
        return operations.Count == 0
            ? "it keeps running, and no resource stops or starts"
            : $"it keeps running; of its resources {string.Join(", ", counts)}";
    }
}
