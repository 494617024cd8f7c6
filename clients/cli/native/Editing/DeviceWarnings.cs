using Quorate.Cli.Api;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;

namespace Quorate.Cli.Editing;

/// <summary>Doubts about the fence devices that an edit adds. They do not refuse it, because each has a legitimate case.</summary>
internal static class DeviceWarnings
{
    public static async Task<IEnumerable<string>> FindAsync(
        ClusterApi api, ClusterConfiguration? before, ClusterConfiguration? after, CancellationToken cancellation)
    {
        // The scheduler lists only agents with the usual prefix.
        string[] added = [.. DevicesOf(after).Except(DevicesOf(before)).Select(device => device.Agent)];
        IEnumerable<string> missing = added.Length == 0 ? [] : added.Except(
            (await api.GetAsync("api/fence-agents", EditingJson.Default.AgentViewArray, cancellation)).Select(agent => agent.Name));
        return
        [
            .. missing.Select(agent => (agent.StartsWith("fence_", StringComparison.Ordinal)
                    ? $"{agent} is not installed on the scheduler's machine" : $"{agent} is not one of the installed fence_* agents")
                + "; every machine with a quorum replica needs it. To check them, run: quorate device test"),
            .. SharedOutlets.InLaterMethods(after?.Nodes ?? []).Except(SharedOutlets.InLaterMethods(before?.Nodes ?? [])),
        ];
    }

    private static IEnumerable<(string Name, string Agent)> DevicesOf(ClusterConfiguration? configuration) =>
        from node in configuration?.Nodes ?? []
        from method in node.FenceMethods
        from device in method.Devices
        select (device.Name, device.Agent);
}
