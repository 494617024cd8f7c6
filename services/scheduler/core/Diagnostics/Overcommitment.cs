using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Scheduler.Core.Placement.Capacity;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>Finds the nodes that an edit or an adoption has left with more than their capacity. No service is stopped for that.</summary>
internal static class Overcommitment
{
    public static IEnumerable<WarningView> Of(
        ClusterConfiguration configuration, AttributeTable? attributes, IEnumerable<ServiceView> services)
    {
        CapacityTable table = new(configuration, attributes);
        var indexes = configuration.Nodes.Index().ToDictionary(node => node.Item.Name, node => node.Index);
        foreach (ServiceView service in services)
        {
            if (service.Owner is { } owner && indexes.TryGetValue(owner, out int node)
                && configuration.FindService(service.Name) is { } definition)
            {
                table.Take(definition, node);
            }
        }

        return from node in indexes
               from supply in table.Supplies
               let offered = supply.Offered[node.Value]
               where supply.Free[node.Value] < 0
               select new WarningView
               {
                   Kind = "overcommitted",
                   Subject = node.Key.Value,
                   Text = $"The services on {node.Key} use more {supply.Name} ({offered - supply.Free[node.Value]}) than its capacity "
                       + $"({offered}), so one that stops may not start there again. Move a service, or raise the capacity.",
               };
    }
}
