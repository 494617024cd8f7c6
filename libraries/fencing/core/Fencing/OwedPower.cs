using System.Collections.Immutable;
using Quorate.Model.Fencing;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>Decides which devices a fence switches on again, so that <c>on</c> never resumes a suspended machine (rule S6).</summary>
/// <remarks>
/// A device is noted before its <c>off</c>, because the command can take effect although its sender dies. Guests are often suspended,
/// so a hypervisor is noted only once it has stopped a running one.
/// </remarks>
internal static class OwedPower
{
    public const string MayResume = "it may be suspended, and would resume with its services running; discard any saved state, and boot it";

    /// <param name="owed">The devices before this step.</param>
    /// <param name="methods">The node's methods.</param>
    /// <param name="run">The step.</param>
    /// <param name="outcome">Null while the agent has not ended.</param>
    public static ImmutableArray<FenceTarget> After(
        ImmutableArray<FenceTarget> owed, ImmutableArray<FenceMethod> methods, FenceStep.Run run, FenceOutcome? outcome)
    {
        FenceDevice device = methods[run.Method].Devices[run.Device];
        FenceTarget target = new(run.Method, run.Device, device.Name);
        bool isOwed = run.Action == FenceAction.Off && !device.StaysOff
            && (device.PowerKind == PowerKind.Hypervisor ? outcome == FenceOutcome.Done : outcome != FenceOutcome.IsOff);
        return isOwed && !owed.Contains(target) ? owed.Add(target) : owed;
    }

    /// <summary>Why the machine stays off, once for each device that is not switched on for fear of resuming it.</summary>
    public static IEnumerable<string> Withheld(
        ImmutableArray<FenceTarget> owed, ImmutableArray<FenceMethod> methods, ImmutableArray<FenceResult> results) =>
        (from result in results
         let device = methods[result.Method].Devices[result.Device]
         where device is { PowerKind: not PowerKind.Plain, StaysOff: false } && owed.All(target => target.Name != device.Name)
             && (result.Outcome == FenceOutcome.IsOff || owed.IsEmpty)
         select $"device {device.Name} did not find the machine running: {MayResume}").Distinct();
}
