using Quorate.Model.Configuration;

namespace Quorate.Model.Fencing;

/// <summary>Finds fence settings of the standard agents that cannot work, without running an agent.</summary>
internal static class FenceDefects
{
    /// <summary>The options that select a switch, a port or a key, each with its synonyms.</summary>
    private static readonly string[][] Selectors = [["ip", "ipaddr"], ["plug", "port"], ["key"]];

    public static IEnumerable<string> Of(ClusterNode node)
    {
        foreach (FenceDevice device in node.FenceMethods.SelectMany(method => method.Devices))
        {
            bool usesKeys = FenceClassifier.IsReservationAgent(device.Agent);
            if (FenceClassifier.IsFabricAgent(device.Agent) && !node.UnfenceDevices.Any(other => HasSameTarget(device, other)))
            {
                string effect = usesKeys ? "its key is never registered and fencing fails" : "it stays off when a fenced node rejoins";
                yield return node.UnfenceDevices.Any(other => other.Name == device.Name)
                    ? $"device \"{device.Name}\" has another port or key in <unfence>, so {effect}; use the same in both places"
                    : $"device \"{device.Name}\" is not in <unfence>, so {effect}; add it there with action=\"on\"";
            }

            if (FenceClassifier.IsUntrustedSbd(device))
            {
                yield return $"device \"{device.Name}\": {FenceClassifier.SbdProvesNothing}";
            }

            if (device.Options.TryGetValue("delay", out string? delay) && FenceTimeouts.SecondsOf(delay) is null)
            {
                yield return $"the delay of device \"{device.Name}\" is not a time and is ignored; use a value such as 5 or 1m";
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

    private static bool HasSameTarget(FenceDevice first, FenceDevice second) =>
        first.Agent == second.Agent && Selectors.All(names => ValueOf(first, names) == ValueOf(second, names));

    private static string? ValueOf(FenceDevice device, string[] names) =>
        names.Select(name => device.Options.GetValueOrDefault(name)).FirstOrDefault(value => value is not null);
}
