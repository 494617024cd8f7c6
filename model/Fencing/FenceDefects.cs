using Quorate.Model.Configuration;

namespace Quorate.Model.Fencing;

/// <summary>Finds fence settings of the standard agents that cannot work, without running an agent.</summary>
internal static class FenceDefects
{
    public static IEnumerable<string> Of(ClusterNode node)
    {
        foreach (FenceDevice device in node.FenceMethods.SelectMany(method => method.Devices))
        {
            bool usesKeys = FenceClassifier.IsReservationAgent(device.Agent);
            if (FenceClassifier.IsFabricAgent(device.Agent) && !node.UnfenceDevices.Any(other => other.Agent == device.Agent))
            {
                string effect = usesKeys ? "its key is never registered and fencing fails" : "it stays off when a fenced node rejoins";
                yield return $"device \"{device.Name}\" is not in <unfence>, so {effect}; add it there with action=\"on\"";
            }

            if (usesKeys && !device.Options.ContainsKey("devices"))
            {
                yield return $"device \"{device.Name}\" lists no disks, and finding them needs clustered LVM; set devices=\"/dev/...\"";
            }
        }

        foreach (FenceMethod method in node.FenceMethods)
        {
            if (method.Devices.All(device => FenceClassifier.IsAgent(device, "fence_heuristics")))
            {
                yield return $"method \"{method.Name}\" contains only heuristics and fences nothing; add a fence device after them";
            }
        }
    }
}
