using Quorate.Cli.Api;
using Quorate.Cli.Faces;
using Quorate.Cli.Fence;
using Quorate.Cli.Restraints;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Drill;

/// <summary>The steps that empty a node, fence it, and take it back.</summary>
internal sealed class FenceDrill(ClusterApi api, ClusterView before, NodeName node, bool isForced)
{
    private const int FencingFailed = 1122;
    private const int ChecksMax = 10;

    private static readonly TimeSpan CheckPause = TimeSpan.FromSeconds(3);

    private readonly NodeView? _target = before.Nodes.FirstOrDefault(known => known.Name == node);
    private bool _hasDrained;

    public DrillStep[] Plan()
    {
        DrillException.ThrowIf(_target is null, $"there is no node {node}");
        DrillException.ThrowIf(before.Nodes.Any(other => other.State != NodeState.Online), "a drill fences only if all nodes are online");
        DrillException.ThrowIf(LocalNode.Find([node]) is not null, $"run this on another machine than {node}");
        DrillStep[] preparation = [new($"check that {node} can be fenced", CheckAsync), new($"drain {node}", DrainAsync)];
        return
        [
            // With a refuted device, the loss of the node is harmless only after the drain.
            .. (_target?.FenceDevices ?? []).Any(device => device.RefutedAt is not null) ? Enumerable.Reverse(preparation) : preparation,
            new($"fence {node}", FenceAsync),
            new($"wait until {node} is back", token => DrillStep.UntilAsync(async () =>
                await ReadAsync(token) is { State: NodeState.Online } back && back.Incarnation != _target?.Incarnation, token)),
            // The checks above have found the node.
            new($"check that {node} lost power", new BootCheck(api, _target!).RunAsync),
        ];
    }

    public DrillStep[] Restoration() => !_hasDrained ? [] :
    [
        new($"undrain {node}", async token =>
        {
            DrillStep.Require(await api.SetDrainAsync(node, isOn: false, DrillStep.Request(), DrillStep.TimeMax, token));
            return await DrillStep.UntilAsync(async () => await ReadAsync(token) is not { IsDrained: true }, token);
        }),
    ];

    private async Task<NodeView?> ReadAsync(CancellationToken token) =>
        (await api.GetStatusAsync(token)).Nodes.FirstOrDefault(known => known.Name == node);

    private async Task<string> CheckAsync(CancellationToken token)
    {
        DrillException.ThrowIf(!(await DeviceCommands.ReadAsync(api, token)).Any(row => row[0] == node.Value), "it has no fence device");
        DrillException.ThrowIf(_target?.Boot is null, "it does not report its boot, so a drill would prove nothing");
        for (int attempt = 1; ; attempt++)
        {
            FindingView[] findings = [.. (await api.GetDoctorAsync(token)).Findings.Where(finding => finding.Node == node)];
            FindingView[] faults =
                [.. findings.Where(one => one is { Check: "fencing" or "node-loss", Severity: "critical" or "warning" })];
            if (faults.Length == 0)
            {
                return string.Join(' ', findings.Where(finding => finding.Check == "fencing").Select(finding => finding.Text));
            }

            // After an edit or a reboot, a pair needs some seconds before it can take over.
            DrillException.ThrowIf(
                attempt == ChecksMax || faults.Any(one => one.Check == "fencing"), string.Join(' ', faults.Select(one => one.Text)));
            await Task.Delay(CheckPause, token);
        }
    }

    private async Task<string> DrainAsync(CancellationToken token)
    {
        _hasDrained = _target is { IsDrained: false };
        CommandRequest request = DrillStep.Request() with { IsForced = isForced ? true : null };
        DrillStep.Require(await api.SetDrainAsync(node, isOn: true, request, DrillStep.TimeMax, token));
        await DrillStep.RequireAsync(new(api, new(before, node)) { IsStuck = IsStuck }, token);
        return "its services work on other nodes";
    }

    private bool IsStuck(ClusterView cluster) =>
        DrainCommands.On(cluster, node).Any(service => service.Flags.Any(flag => flag is "frozen" or "migration-failed"));

    private async Task<string> FenceAsync(CancellationToken token)
    {
        DrillException.ThrowIf(
            DrainCommands.HeldOn(await api.GetStatusAsync(token), node).Count > 0, "a service may still run there; see quorate status");
        long? failure = await LastFailureAsync();
        DrillStep.Require(await api.FenceAsync(
            node, DrillStep.Request() with { Incarnation = _target?.Incarnation?.Value, IsDrill = true }, DrillStep.TimeMax, token));
        return await DrillStep.UntilAsync(
            async () => await LastFailureAsync() != failure
                ? throw new DrillException(string.Concat((await api.GetFencingAsync(node.Value, token)).TakeLast(1).Select(FenceLog.Line)))
                : await ReadAsync(token) is { } now && (now.State == NodeState.Fenced || now.Incarnation != _target?.Incarnation),
            token);

        async Task<long?> LastFailureAsync() => (await api.GetMessagesAsync(FencingFailed, 1, token)).Max(message => (long?)message.Id);
    }
}
