using System.Xml.Linq;
using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Converts <c>migration-threshold</c>, <c>failure-timeout</c> and <c>on-fail</c> for a whole service.</summary>
internal sealed class RecoverySettings(ImportedService service, XElement element, ImportReport report)
{
    private readonly Operation[] _operations = [.. service.Members.SelectMany(member => member.Operations)];

    public void Apply(bool canFence)
    {
        ApplyCheckFailure();
        ApplyStopFailure(canFence);
        foreach (Operation operation in _operations.Where(operation => operation.Name is "start" or "promote" or "demote"))
        {
            if (OnFail(operation) is not (null or "restart") and var policy)
            {
                report.Differs(operation.Id, $"on-fail={policy} is ignored: after a failed {operation.Name} the resource is stopped "
                    + "and tried again, on another node if possible");
            }
        }
    }

    private static string? OnFail(Operation operation) => operation.Meta["on-fail"]?.ToLowerInvariant();

    private static int ThresholdOf(Primitive member) =>
        member.Meta.Score("migration-threshold") is > 0 and var count ? count : CibText.Infinity;

    private void ApplyCheckFailure()
    {
        Primitive[] checkedMembers = [.. service.Members.Where(member => member.Operations.Any(operation => operation.IsCheck))];
        Primitive strictest = checkedMembers.MinBy(ThresholdOf) ?? service.Members[0];
        int threshold = ThresholdOf(strictest);
        TimeSpan expiry = CibText.Duration(strictest.Meta["failure-timeout"]) ?? default;
        if (checkedMembers.Any(member => ThresholdOf(member) != threshold))
        {
            report.Differs(service.Id, $"the migration-threshold of {strictest.Id} ({threshold}) now applies to all of its resources");
        }

        string restart = service.Members.Count > 1 && service.Primary is null ? "restart-from-failed" : "restart";
        string policy = OnFailPolicy() ?? (service.CloneOf, threshold) switch
        {
            (_, CibText.Infinity) => restart,
            (null or { IsPromotable: true }, _) => threshold == 1 ? "relocate" : restart,
            ({ IsPromotable: false }, _) when expiry == TimeSpan.Zero => threshold == 1 ? "disable" : "restart-disable",
            _ => restart,
        };
        element.SetAttributeValue("recovery", policy);
        if (service.Primary is not null && threshold != CibText.Infinity)
        {
            report.Differs(service.Id, "at its migration-threshold the primary moves, but a failed instance is restarted and not banned");
        }

        if (threshold == CibText.Infinity || policy is "relocate" or "disable")
        {
            return;
        }

        if (service.CloneOf is { IsPromotable: false } && policy != "restart-disable")
        {
            report.Differs(service.Id, "migration-threshold is ignored: an instance that keeps failing is restarted with growing delays");
            return;
        }

        element.SetAttributeValue("max_restarts", threshold - 1);
        element.SetAttributeValue("restart_expire_time", expiry > TimeSpan.Zero ? CibText.Format(expiry) : null);
    }

    /// <summary>The policy that the checks ask for; null for a restart. With <c>ignore</c>, a check is not converted.</summary>
    private string? OnFailPolicy()
    {
        string? chosen = null;
        foreach (Operation check in _operations.Where(
            operation => operation.IsCheck && OnFail(operation) is not (null or "restart" or "ignore")))
        {
            // Disabling a promotable clone after a failure would also end all promotions.
            string? policy = (OnFail(check), service.CloneOf) switch
            {
                ("stop" or "block", not { IsPromotable: true }) => "disable",
                ("fence" or "standby", null) => "relocate",
                _ => null,
            };
            chosen = chosen == "disable" ? chosen : policy ?? chosen;
            if ((OnFail(check), policy, service.Members.Count) is not ("stop", "disable", 1))
            {
                report.Differs(check.Id, $"on-fail={OnFail(check)} becomes recovery=\"{policy ?? "restart"}\" for all of {service.Id}");
            }
        }

        return chosen;
    }

    private void ApplyStopFailure(bool canFence)
    {
        Operation[] stops = [.. _operations.Where(operation => operation.Name == "stop")];
        bool fences = canFence && stops.All(stop => OnFail(stop) is null or "fence");
        element.SetAttributeValue("on_stop_failure", fences ? "fence" : null);
        if (canFence && !fences && stops.Any(stop => OnFail(stop) is null or "fence"))
        {
            report.Differs(service.Id, "a failed stop of any of its resources blocks it, because some of them must not cause fencing");
        }

        foreach (Operation stop in stops.Where(stop => OnFail(stop) is not (null or "fence" or "block")))
        {
            report.Differs(stop.Id, $"on-fail={OnFail(stop)} is ignored: a stop that fails blocks the service until an operator acts");
        }
    }
}
