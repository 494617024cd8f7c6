using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Guarding;
using Quorate.Tests.Simulation.Nodes;

namespace Quorate.Tests.Simulation.Edits;

/// <summary>
/// The resources that run on a machine whose services have several. An agent finds its resource by the holding, whichever service
/// started it. A service is in <see cref="NodeMachine.Running"/> while it has any resource here.
/// </summary>
internal sealed class MachineResources(NodeMachine machine)
{
    /// <summary>By holding.</summary>
    public SortedDictionary<string, (string Label, ServiceName Service)> Running { get; } = new(StringComparer.Ordinal);

    /// <summary>False for a service that is a single resource.</summary>
    public bool Tracks(ServiceName service) => machine.Cluster.World.HasEdits && !RandomConfiguration.IsGuest(service);

    public bool Runs(string resource) => Running.ContainsKey(ServiceOutline.HoldingOf(resource));

    public void Start(ServiceName service, Incarnation incarnation, string resource)
    {
        string holding = ServiceOutline.HoldingOf(resource);
        if (Running.TryAdd(holding, (resource, service)))
        {
            machine.Cluster.World.Note($"{machine.Name}: {resource} starts for {service}");
            machine.Run(service, incarnation, resource);
        }
        else if (Running[holding].Service != service)
        {
            machine.Cluster.World.Violate($"{service} starts {holding} on {machine.Name}, where {Running[holding].Service} still has it");
        }
    }

    public void End(string resource, string how)
    {
        if (Running.Remove(ServiceOutline.HoldingOf(resource), out (string Label, ServiceName Service) ended))
        {
            machine.Cluster.World.Note($"{machine.Name}: {ended.Label} {how}");
            EndIfEmpty(ended.Service, how);
        }
    }

    /// <summary>One resource of the service dies.</summary>
    public void Crash(ServiceName service)
    {
        if (Of(service) is [_, ..] resources)
        {
            End(machine.Cluster.World.Chance.OneOf(resources), "crashed");
        }
    }

    /// <summary>No agent runs in a rename. The resources belong to the new name once its journal entry is on disk.</summary>
    public void NoteJournaled(JournalEntry entry)
    {
        if (entry.Action != NodeAction.Condstart || entry.StartEpoch != entry.Epoch || !Tracks(entry.Service))
        {
            return;
        }

        foreach (string holding in entry.Stop.Select(stop => ServiceOutline.HoldingOf(stop.Resource)))
        {
            if (Running.TryGetValue(holding, out (string Label, ServiceName Service) old) && old.Service != entry.Service)
            {
                Incarnation incarnation = machine.Running[old.Service];
                Running[holding] = (old.Label, entry.Service);
                EndIfEmpty(old.Service, $"is renamed to {entry.Service}");
                machine.Run(entry.Service, incarnation, old.Label);
            }
        }
    }

    /// <summary>The labels of the resources that a service has here.</summary>
    public string[] Of(ServiceName service) => [.. Running.Values.Where(each => each.Service == service).Select(each => each.Label)];

    private void EndIfEmpty(ServiceName service, string how)
    {
        if (Of(service) is [])
        {
            machine.End(service, how);
        }
    }
}
