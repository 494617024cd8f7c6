using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Model.Fencing;

/// <summary>Why a power device is not used for a node, and how to restore it. Neither text ends with a period.</summary>
internal sealed record DeviceDistrust(string Reason, string Remedy)
{
    /// <summary>Null if nothing speaks against the device.</summary>
    public static DeviceDistrust? Of(NodeName node, FenceDeviceHistory? history) => history switch
    {
        { RefutedAt: { } at } => new(
            $"it confirmed a power-off at {at:u}, but {node} kept running, so it is not used until a drill passes",
            $"Correct its address, port or cabling, then run: quorate drill --fence {node}"),
        { MisreportsStatus: true } => new(
            $"it reports the running node {node} as off, so it is not used",
            "Correct its address, port or cabling, then run: quorate device test"),
        _ => null,
    };

    public override string ToString() => $"{Reason}. {Remedy}";
}
