using System.Collections.Immutable;
using Quorate.Model.Fencing;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Decides how the fence device of an online node is checked and what the results mean.</summary>
public static class FenceCheck
{
    /// <summary>The actions to run, in order. <c>monitor</c> tests the device; <c>status</c> also tests the node's port.</summary>
    public static ImmutableArray<FenceAction> ActionsOf(FenceDevice device) =>
        !FenceClassifier.CanBeMonitored(device) || (device.Metadata.IsPlainScript && !device.Metadata.Actions.Contains("monitor"))
            ? []
            : ImmutableArray.Create(FenceAction.Monitor, FenceAction.Status)
                .RemoveAll(action => !device.Metadata.Actions.Contains(FenceProcedure.Text(action)));

    /// <summary>The failure that a result shows, with its effect and remedy; null if the device works.</summary>
    public static string? FailureOf(FenceDevice device, FenceAction action, FenceOutcome outcome, string detail) => outcome switch
    {
        FenceOutcome.Done or FenceOutcome.IsOn => null,
        FenceOutcome.IsOff or FenceOutcome.Unconfirmed when device.Proof == FenceProof.KeyRemoval =>
            "the node's key is not registered. The device cannot fence the node; check the node's <unfence> section",
        _ when ReportsOff(outcome, detail) =>
            "status reports off while the node is online. The port is wrong or was not unfenced; check the configuration",
        _ => $"{FenceProcedure.Text(action)} failed{(detail.Length == 0 ? "" : $" ({detail})")}. "
            + "Fencing with this device may fail; check the device and its settings",
    };

    internal static bool ReportsOff(FenceOutcome outcome, string detail) =>
        (outcome, detail) is (FenceOutcome.IsOff, _) or (FenceOutcome.Unconfirmed, "");

    /// <summary>The devices of each method that reports no power at all. One of two power supplies may really be off.</summary>
    internal static IEnumerable<string> FindPowerless(IEnumerable<FenceMethod> methods, Func<string, bool> isOff) =>
        from method in methods
        let supplies = method.Devices.Where(device => device is { CutsPower: true, Proof: not FenceProof.None })
        where supplies.All(device => isOff(device.Name))
        from device in supplies
        select device.Name;

    /// <summary>A warning for a working device whose kind had to be assumed; otherwise null.</summary>
    /// <param name="configured">The device as configured.</param>
    /// <param name="classified">The same device after classification.</param>
    public static string? AssumptionAbout(FenceDevice configured, FenceDevice classified) =>
        FenceClassifier.IsUntrustedSbd(configured) ? FenceClassifier.SbdProvesNothing
        : classified.Metadata.IsDeclared || configured.StaysOff || configured.RequestsPowerOn
            ? null
            : $"{classified.Agent} provides no metadata, so the device {(classified.StaysOff ? "stays off" : "is switched on again")} "
                + "after fencing. Set action=\"reboot\" for a power device or action=\"off\" for a fabric device";
}
