using Quorate.Cli.Api;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;
using Quorate.Model.Resources;

namespace Quorate.Cli.Drill;

/// <summary>The last step of a fence drill. A node also rejoins if it never lost power, so only a new boot is proof.</summary>
/// <param name="api">The cluster.</param>
/// <param name="before">The node before the fence.</param>
internal sealed class BootCheck(ClusterApi api, NodeView before)
{
    private static readonly TimeSpan VerdictTimeMax = TimeSpan.FromSeconds(30);

    public async Task<string> RunAsync(CancellationToken token)
    {
        (NodeView now, bool cutsAccessOnly, long began) = (before, false, TimeProvider.System.GetTimestamp());
        FenceDeviceHistory[] judged = [];
        await DrillStep.UntilAsync(
            async () =>
            {
                now = (await api.GetStatusAsync(token)).Nodes.FirstOrDefault(node => node.Name == before.Name) ?? before;
                judged = [.. (now.FenceDevices ?? []).Except(before.FenceDevices ?? [])];
                cutsAccessOnly = judged.Length == 0 && await HasCutAccessOnlyAsync(token);
                return judged.Length > 0 || cutsAccessOnly || TimeProvider.System.GetElapsedTime(began) > VerdictTimeMax;
            },
            token);

        string[] faults =
        [
            .. from device in now.FenceDevices ?? []
               let distrust = DeviceDistrust.Of(now.Name, device)
               where distrust is not null
               select $"device {device.Device}: {distrust}",
        ];
        DrillException.ThrowIf(faults.Length > 0, string.Join("; ", faults));
        bool hasBooted = now.Boot is not null && now.Boot != before.Boot;
        DrillException.ThrowIf(!hasBooted && !cutsAccessOnly, $"it is back without a new boot; see quorate fence log {now.Name}");
        return hasBooted ? "it is back with a new boot"
            : "not applicable: its devices cut access to storage, not power, and only their own status confirms that";
    }

    private async Task<bool> HasCutAccessOnlyAsync(CancellationToken token)
    {
        string text = (await api.GetConfigurationAsync(version: null, token))?.Text ?? "";
        ClusterNode? node = ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn).Configuration?.FindNode(before.Name);
        FenceAttempted[] proofs = [.. (await api.GetFencingAsync(before.Name.Value, token))
            .Where(attempt => attempt.Incarnation == before.Incarnation && attempt.Outcome == "isOff")];
        return proofs.Length > 0 && proofs.All(attempt =>
            FenceClassifier.IsFabricAgent(attempt.Agent) || (node?.UnfenceDevices ?? []).Any(device => device.Name == attempt.Device));
    }
}
