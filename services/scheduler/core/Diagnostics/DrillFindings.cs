using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Diagnostics;

/// <summary>A note for each node on which some service has never run.</summary>
internal static class DrillFindings
{
    public static DoctorView AddTo(DoctorView view, ClusterConfiguration configuration, IEnumerable<ServiceRecord> records)
    {
        IEnumerable<FindingView> notes =
            from record in records
            from node in ProvenNodes.Untried(configuration, record)
            group record.Name by node into untried
            orderby untried.Key
            let only = untried.Count() == 1 ? untried.First() : (ServiceName?)null
            select new FindingView
            {
                Code = "drill", Subject = untried.Key.Value, Severity = "note", Check = "drill", Node = untried.Key, Service = only,
                Text = $"{untried.Key} has never run {Doctor.Names([.. untried])} with the present configuration.",
                // Without a name, a drill leaves primaries alone.
                Remedy = only is not null || untried.All(name => name.Type == CloneMember.RoleType)
                    ? $"Run: quorate drill {ShellWord.Of(untried.First())}" : "Run: quorate drill",
            };
        return view with { Findings = [.. view.Findings.Concat(notes).OrderBy(finding => finding.Severity == "ok")] };
    }
}
