using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Decides which resources the nodes check before an edit is applied, and what their responses mean.</summary>
public sealed class EditCheck
{
    private readonly ClusterConfiguration _offered;
    private readonly Dictionary<ServiceName, SimulatedServiceView> _outcomes;
    private readonly HashSet<ServiceName> _existing;
    private readonly HashSet<string?> _units;
    private readonly ILookup<ServiceName, ResourceNode> _changed;

    /// <summary>Finds the resources that an edit adds to a service or changes.</summary>
    /// <param name="current">The active configuration.</param>
    /// <param name="offered">The edited one.</param>
    /// <param name="outcomes">From the simulation of the edit.</param>
    public EditCheck(ClusterConfiguration current, ClusterConfiguration offered, IEnumerable<SimulatedServiceView> outcomes)
    {
        (_offered, _outcomes) = (offered, outcomes.ToDictionary(outcome => outcome.Name));
        _existing = [.. current.Services.Select(service => service.Name)];
        _units = [.. current.Resources.Select(resource => resource.Attributes.GetValueOrDefault(AgentCall.SystemdUnitAttribute))];
        _changed = (
            from service in offered.Services
            where !service.IsPlaceholder
            let old = ResourcesOf(current, service.Name).ToLookup(node => node.Label)
            from node in ResourceOrder.Start(service.Tree)
            where node.Type.Agent?.Class != AgentClass.Group && !old[node.Label].Any(same => same.Attributes.SequenceEqual(node.Attributes))
            select (service.Name, node)).ToLookup(pair => pair.Name, pair => pair.node);
    }

    /// <summary>The resources that a node checks: those of the services that its failover domains permit.</summary>
    public ImmutableArray<ResourceCheck> For(NodeName node) =>
    [
        .. from service in _offered.Services
           where _changed.Contains(service.Name) && PermittedNodes.Contains(_offered, service, node)
           let isMounted = IsStorageMounted(service.Name, node)
           from label in _changed[service.Name].Select(resource => resource.Label).Distinct()
           select new ResourceCheck
           {
               Service = service.Name, Resource = label, IsStorageMounted = isMounted,
               IsSearched = service.InClone is null
                   && _outcomes.GetValueOrDefault(service.Name) is { Action: "adjust" or "stay", Owner: { } owner }
                   && owner != node,
           },
    ];

    /// <summary>The warnings.</summary>
    /// <param name="responses">Of each node that was asked; null if it did not respond.</param>
    public IEnumerable<ConfigProblem> Findings(IReadOnlyList<(NodeName Node, NodeInspection? Response)> responses)
    {
        IEnumerable<ConfigProblem> problems =
            from found in ProblemsIn(responses)
            group found.Node by found.Problem into same
            let line = Find(same.Key)?.Line ?? 0
            orderby line, same.Key.Resource
            select new ConfigProblem(ConfigSeverity.Warning, ProblemCode.ResourceNotInstalled, line,
                same.Key.IsLocalData ? $"{same.Key.Resource} of {same.Key.Service}: {same.Key.Reason}"
                : $"{same.Key.Resource} of {same.Key.Service} {(same.Key.IsCertain ? "cannot" : "may not")} start on "
                + $"{string.Join(", ", same)}: {same.Key.Reason.TrimEnd('.')}; a start or failover of the service there would fail");
        IEnumerable<ConfigProblem> gaps =
            from asked in responses
            let reason = WhyUnchecked(asked.Response)
            where reason is not null
            group asked.Node by reason into same
            select new ConfigProblem(ConfigSeverity.Warning, ProblemCode.ResourceNotChecked, 0,
                $"the new resources were not checked on {string.Join(", ", same)}: {same.Key}");
        return problems.Concat(gaps).Concat(Copies(responses));
    }

    /// <summary>Why the edit needs force: it is certain to fail, or would stop a daemon or start a second copy. Otherwise null.</summary>
    /// <param name="responses">As for <see cref="Findings"/>.</param>
    public string? Objection(IReadOnlyList<(NodeName Node, NodeInspection? Response)> responses) =>
        ProblemsIn(responses).Where(found => found.Problem.IsCertain && WouldFail(found.Node, found.Problem))
            .Select(found => $"{found.Problem.Resource} cannot start on {found.Node}, where {found.Problem.Service} would run: "
                + found.Problem.Reason.TrimEnd('.'))
            .Concat(UnusableUnits(responses)).Concat(LocalData(responses)).Concat(Copies(responses).Select(copies => copies.Text))
            .Concat(SecondCopies(responses)).Concat(Stranded()).Concat(UncheckedUnits(responses))
            .FirstOrDefault();

    /// <summary>The cluster stops the extra copies of a new unit, so an unchecked node may lose a daemon.</summary>
    private IEnumerable<string> UncheckedUnits(IReadOnlyList<(NodeName Node, NodeInspection? Response)> responses) =>
        from service in _offered.Services
        where _changed.Contains(service.Name)
        from unit in ReservedUnits.In(service.Tree).Select(ReservedUnits.UnitOf)
        where !_units.Contains(unit)
        from asked in responses
        where WhyUnchecked(asked.Response) is not null && PermittedNodes.Contains(_offered, service, asked.Node)
        group asked.Node by unit into same
        select $"it is not known whether {same.Key} already runs on {string.Join(", ", same)}, where it could be stopped";

    /// <summary>Only a new service is refused. One that an edit renames has the same unit as before.</summary>
    private IEnumerable<string> LocalData(IReadOnlyList<(NodeName Node, NodeInspection? Response)> responses) =>
        from found in ProblemsIn(responses)
        where found.Problem.IsLocalData && !_existing.Contains(found.Problem.Service)
            && Find(found.Problem)?.Attributes.GetValueOrDefault(AgentCall.SystemdUnitAttribute) is { } unit && !_units.Contains(unit)
        select $"{found.Problem.Service}: {found.Problem.Reason}";

    /// <summary>The running services that the edit leaves without a node. A clone's instances are meant to follow their rules.</summary>
    private IEnumerable<string> Stranded() =>
        from outcome in _outcomes.Values
        where outcome is { State: ServiceState.Started, Action: "stop", IsUnrelated: false } && !_offered.ResourceManager.IsDisabled
            && _offered.FindService(outcome.Name) is { InClone: null or { IsRole: true } }
        orderby outcome.Name
        select $"{outcome.Name} would stop and stay down ({outcome.Reason})";

    /// <summary>No search precedes a start within a running service.</summary>
    private IEnumerable<string> SecondCopies(IReadOnlyList<(NodeName Node, NodeInspection? Response)> responses) =>
        from asked in responses
        from copy in asked.Response?.Strays ?? []
        from found in copy.Resources
        where IsSearched(asked.Node, copy.Service, found.Resource)
        group asked.Node by (copy.Service, found.Resource) into same
        select $"{same.Key.Resource} is already active on {string.Join(", ", same)}, and {same.Key.Service} would start it a second time";

    private bool IsSearched(NodeName node, ServiceName service, string resource) =>
        For(node).Any(check => check.IsSearched && check.Service == service && check.Resource == resource);

    /// <summary>
    /// A unit that every node rejects is a mistake, even in a service that stays stopped.
    /// </summary>
    private IEnumerable<string> UnusableUnits(IReadOnlyList<(NodeName Node, NodeInspection? Response)> responses) =>
        from found in ProblemsIn(responses)
        where !found.Problem.IsLocalData && Find(found.Problem)?.Type.Agent is { Class: AgentClass.Systemd }
        group found.Problem by (found.Problem.Service, found.Problem.Resource) into same
        where same.Count() == responses.Count(asked =>
            asked.Response?.Problems is not null && For(asked.Node).Any(check => check.Service == same.Key.Service))
        select $"{same.Key.Resource} cannot start on any node: {same.First().Reason.TrimEnd('.')}";

    private IEnumerable<ConfigProblem> Copies(IReadOnlyList<(NodeName Node, NodeInspection? Response)> responses)
    {
        foreach (ServiceDefinition service in _offered.Services.Where(service => _changed.Contains(service.Name)))
        {
            ExtraCopies extras = new(_offered, service);
            FoundCopies.Copy[] copies =
            [
                .. from asked in responses
                   from copy in asked.Response?.Strays ?? []
                   where copy.Service == service.Name
                   orderby asked.Node
                   select new FoundCopies.Copy(asked.Node, default, [.. copy.Resources], extras.IsComplete(copy.Resources)),
            ];

            // The owner of a running service reports no copy, so all that are reported are extra.
            NodeName? owner = _outcomes.GetValueOrDefault(service.Name)?.Owner;
            NodeName[] stopped = _existing.Contains(service.Name) && owner is not null && copies.All(copy => copy.Node != owner)
                ? [.. copies.Where(copy => extras.CanStop(copy.Node, copy.Resources)).Select(copy => copy.Node)]
                : extras.Among(copies, owner);
            ResourceNode[] units = [.. ReservedUnits.In(service.Tree)
                .Where(unit =>
                    copies.Any(copy => stopped.Contains(copy.Node) && copy.Resources.Any(found => found.Resource == unit.Label)))];
            if (units.Length > 0)
            {
                yield return new(ConfigSeverity.Warning, ProblemCode.UnitHasCopies, units[0].Line,
                    $"{string.Join(" and ", units.Select(ReservedUnits.UnitOf))} of {service.Name} already runs on "
                    + $"{string.Join(", ", copies.Select(copy => copy.Node))}, and would be stopped on {string.Join(", ", stopped)}");
            }
        }
    }

    private static ImmutableArray<ResourceNode> ResourcesOf(ClusterConfiguration configuration, ServiceName service) =>
        configuration.FindService(service) is { } found ? ResourceOrder.Start(found.Tree) : [];

    private static IEnumerable<(NodeName Node, InstallationProblem Problem)> ProblemsIn(
        IReadOnlyList<(NodeName Node, NodeInspection? Response)> responses) =>
        responses.SelectMany(asked => (asked.Response?.Problems ?? []).Select(problem => (asked.Node, problem)));

    private static string? WhyUnchecked(NodeInspection? response) =>
        response?.Incomplete ?? (response?.Problems is null ? "the node does not respond" : null);

    private static bool IsStorage(ResourceNode node) => ResourceUse.RoleOf(node) is ResourceRole.Mount or ResourceRole.Volume;

    private ResourceNode? Find(InstallationProblem problem) =>
        _changed[problem.Service].FirstOrDefault(node => node.Label == problem.Resource);

    private bool IsStorageMounted(ServiceName service, NodeName node) =>
        _outcomes.GetValueOrDefault(service) is { State: ServiceState.Started } outcome && outcome.Owner == node
        && !_changed[service].Any(IsStorage);

    /// <summary>False if a resource that starts earlier, such as a file system, may provide what is missing now.</summary>
    private bool WouldFail(NodeName node, InstallationProblem problem)
    {
        if (_outcomes.GetValueOrDefault(problem.Service) is not { Owner: not null, Operations: { } operations })
        {
            return false;
        }

        List<string> starts =
            [.. operations.Where(step => step.Action == "start" && step.Node == node).Select(step => step.Resource)];
        HashSet<string> earlier = [.. starts.TakeWhile(label => label != problem.Resource)];

        // What the owner already runs unchanged has provided all that it will.
        IEnumerable<ResourceNode> providers = IsStorageMounted(problem.Service, node)
            ? _changed[problem.Service]
            : ResourcesOf(_offered, problem.Service);
        return starts.Contains(problem.Resource) && !providers.Any(provider =>
            earlier.Contains(provider.Label) && (IsStorage(provider) || ResourceUse.RoleOf(provider) == ResourceRole.Program));
    }
}
