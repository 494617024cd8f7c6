using System.Collections.Immutable;
using Quorate.Model.Configuration;

namespace Quorate.Model.Fencing;

/// <summary>Which nodes may keep their services for a time without a lease: those whose fence devices cut the power.</summary>
internal static class RideThrough
{
    /// <summary>Applies where neither the file nor the installation sets a time.</summary>
    public const int SecondsDefault = 120;

    /// <summary>Applies the installation's time where the file has none.</summary>
    public static ClusterConfiguration WithDefault(ClusterConfiguration configuration, int? seconds) =>
        configuration.Fencing.RideThrough is not null || seconds <= 0 ? configuration
        : configuration with { Fencing = configuration.Fencing with { RideThrough = TimeSpan.FromSeconds(seconds ?? SecondsDefault) } };

    /// <summary>As far as the file shows.</summary>
    public static bool Suits(ClusterNode node) =>
        node is { KeepsOnLeaseLoss: false, StopsOnLeaseLoss: false } && IsFencedByPower(node);

    /// <summary>True if, as far as the file shows, each of the node's fence methods cuts its power.</summary>
    public static bool IsFencedByPower(ClusterNode node) => AreAllPower(node.FenceMethods, MayCutPower);

    /// <summary>Confirms <see cref="Suits"/> by the agents' metadata.</summary>
    /// <param name="classified">The node's methods.</param>
    /// <returns>Null if an agent has no metadata, as on a machine where it is not installed.</returns>
    public static bool? CutsPower(ImmutableArray<FenceMethod> classified) =>
        AreAllPower(classified, device => device.CutsPower) ? true
        : AreAllPower(classified, device => device.CutsPower || device.Metadata is { IsDeclared: false, IsPlainScript: false }) ? null
        : false;

    public static bool MayCutPower(FenceDevice device) => FenceClassifier.MayCutPower(device.Agent)
        && !FenceClassifier.IsUntrustedSbd(device) && !FenceClassifier.IsAgent(device, "fence_heuristics");

    /// <summary>After a fabric fence the node would still hold its addresses. After fence_kdump it runs nothing.</summary>
    private static bool AreAllPower(ImmutableArray<FenceMethod> methods, Func<FenceDevice, bool> cutsPower) =>
        methods.RemoveAll(method => method.Devices.Any(device => FenceClassifier.IsAgent(device, "fence_kdump"))) is [_, ..] others
        && others.All(method => method.Devices.Any(device => device.Conflict is null && cutsPower(device)));
}
