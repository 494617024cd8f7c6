using Quorate.Contracts;
using Quorate.Scheduler.Core;
using Quorate.Tests.Simulation.Nodes;
using Quorate.Tests.Simulation.Placing;

namespace Quorate.Tests.Simulation.Edits;

/// <summary>Checks the resources on the machines. <see cref="Judge"/> checks the services.</summary>
internal sealed class EditJudge(SimulatedCluster cluster)
{
    /// <summary>No holding has two owners, under whichever service names (rule S11).</summary>
    public void CheckOwners()
    {
        var copies =
            from machine in cluster.AllMachines
            from resource in machine.Resources.Running
            group $"on {machine.Name} for {resource.Value.Service}" by resource.Key;
        foreach (IGrouping<string, string> holding in copies.Where(holding => holding.Count() > 1))
        {
            cluster.World.Violate($"two owners: {holding.Key} runs {string.Join(" and ", holding)}");
        }
    }

    /// <summary>A difference between the active configuration and what runs or is stored; null if there is none.</summary>
    public string? Unsettled() => cluster.KnownServices.Select(Unsettled).FirstOrDefault(difference => difference is not null);

    private string? Unsettled(ServiceName service)
    {
        ServiceRecord? record = cluster.Store.Peek<ServiceRow>(ServiceRow.KeyOf(service))?.Record;
        NodeMachine? machine = cluster.AllMachines.FirstOrDefault(each => each.Running.ContainsKey(service));
        if (cluster.Configuration.FindService(service) is not { } definition)
        {
            return machine is not null ? $"{service} is removed, and runs on {machine.Name}: {record?.Reason}"
                : record is null or { IsRemoved: true, Owner: null, Hold: null, Pending: null } ? null
                : $"{service} is removed, and is {record.State}, owner {record.Owner}, hold {record.Hold}: {record.Reason}";
        }

        string running = Listed(machine?.Resources.Of(service) ?? []);
        string configured = Listed(ServiceOutline.Of(definition).Resources);
        return running == configured ? null : $"{service} runs with [{running}] instead of [{configured}]: {record?.Reason}";
    }

    private static string Listed(IEnumerable<string> resources) => string.Join(' ', resources.Order(StringComparer.Ordinal));
}
