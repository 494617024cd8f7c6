using System.Xml.Linq;
using Quorate.Cli.Import.Cib;
using Quorate.Model.Resources;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Converts a primitive with its parameters and operations.</summary>
internal sealed class ResourceElement(Primitive primitive, ImportReport report)
{
    private const string Depth = "OCF_CHECK_LEVEL";

    private static readonly string[] UnitTypes = [".service", ".socket", ".mount", ".timer", ".path", ".target", ".swap", ".automount"];

    public XElement Create()
    {
        XElement element = primitive.Class switch
        {
            "ocf" => Named("ocf", [
                new("agent", primitive.Agent), new(AgentCall.EnvironmentAttribute, "pacemaker"),
                .. primitive.Parameters.Pairs.Select(
                    pair => new XAttribute(pair.Name == "name" ? AgentCall.NameParameterAttribute : pair.Name, pair.Value)),
            ]),
            "lsb" => Named("lsb", [new("file", primitive.Type.StartsWith('/') ? primitive.Type : $"/etc/init.d/{primitive.Type}")]),
            _ => Named("systemd",
                [new("unit", UnitTypes.Contains(Path.GetExtension(primitive.Type)) ? primitive.Type : $"{primitive.Type}.service")]),
        };
        if (primitive.Class == "service")
        {
            report.Differs(primitive.Id, "it becomes a systemd unit; if Pacemaker runs it as an init script, change it to <lsb>");
        }

        if (primitive.Class != "ocf" && primitive.Parameters.Pairs.Any())
        {
            report.Note(primitive.Id, "its parameters are left out; only OCF agents take any");
        }

        if (primitive.Agent == "mssql:ag")
        {
            element.SetAttributeValue("__trust_stop", 1);
            report.Differs(primitive.Id, "its stop leaves SQL Server running, so __trust_stop turns the verification of that stop off");
        }

        foreach (string amount in GuestElement.IsGuest(primitive) ? (string[])["cpu", "host_memory", "hv_memory"] : [])
        {
            // The agent would write these into the CIB.
            element.SetAttributeValue($"autoset_utilization_{amount}", "false");
        }

        AddActions(element);
        return element;
    }

    public void AddActions(XElement element)
    {
        element.Add(Timeouts(element.Name == "vm"), Checks());
        if (element.Name == "vm" && element.Elements().Where(action => action.Text("name") == "monitor").ToArray() is [var check])
        {
            check.SetAttributeValue("depth", "*");
        }

        foreach (Operation operation in primitive.Operations)
        {
            ReportOptions(operation);
        }
    }

    private XElement Named(string type, XAttribute[] attributes) => new(type, new XAttribute("name", primitive.Id), attributes);

    private IEnumerable<XElement> Timeouts(bool migrates) =>
        from operation in primitive.Operations.DistinctBy(operation => operation.Name)
        where operation.Name is "start" or "stop" || (operation.Name is "promote" or "demote" && CanBePromoted)
            || (operation.Name == "notify" && primitive is { Top.IsClone: true, Class: "ocf" })
            || (operation.Name == "migrate_to" && migrates)
        let timeout = TimeoutOf(operation)
        where timeout is not null
        select new XElement("action", new XAttribute("name", operation.Name == "migrate_to" ? "migrate" : operation.Name), timeout);

    private bool CanBePromoted => primitive is { Top.IsPromotable: true, Class: "ocf" };

    private List<XElement> Checks()
    {
        List<XElement> checks = [];
        foreach (Operation check in primitive.Operations.Where(operation => operation.IsCheck)
            .OrderBy(DepthOf).ThenBy(operation => operation.Interval))
        {
            bool isPromoted = check.Role == Role.Promoted;
            if (check.Role is Role.Promoted or Role.Unpromoted && !primitive.Top.IsPromotable)
            {
                report.Note(check.Id, "the resource never has this role, so the check has no effect");
            }
            else if (check.Role == Role.Stopped || check.Meta["on-fail"] == "ignore" || (isPromoted && !CanBePromoted))
            {
                report.Differs(
                    check.Id, check.Role == Role.Stopped ? "it is left out: nodes are searched for stray copies only before some starts"
                    : "it is left out, because a failed check would cause a recovery that Pacemaker does not make");
            }
            else if (isPromoted ? checks.All(other => other.Text("role") is null)
                : checks.All(other => other.Text("depth") != $"{DepthOf(check)}"))
            {
                checks.Add(Check(check, isPromoted));
            }
            else
            {
                report.Differs(check.Id, "it is left out, because a more frequent check has the same role and depth");
            }
        }

        if (checks.All(check => check.Text("depth") != "0"))
        {
            checks.Insert(0, new("action", new XAttribute("name", "monitor"), new XAttribute("depth", 0), new XAttribute("interval", 0)));
        }

        if (checks.Count == 1)
        {
            checks[0].SetAttributeValue("depth", null);
        }

        if (checks is [var only] && only.Text("interval") == "0")
        {
            report.Note(primitive.Id, "it has no recurring monitor, so its failures are not noticed; remove interval=\"0\" to check it");
        }

        return checks;
    }

    private XElement Check(Operation check, bool isPromoted) => new(
        "action", new XAttribute("name", "monitor"), isPromoted ? new XAttribute("role", "promoted")
            : new XAttribute("depth", DepthOf(check)),
        new XAttribute("interval", CibText.Format(check.Interval)),
        TimeoutOf(check) ?? (DepthOf(check) > 0 ? new XAttribute("timeout", "30s") : null));

    private static int DepthOf(Operation check) => Math.Max(0, check.Parameters.Score(Depth) ?? check.Meta.Score(Depth) ?? 0);

    private XAttribute? TimeoutOf(Operation operation)
    {
        TimeSpan? timeout = CibText.Duration(operation.Meta["timeout"]);
        if (timeout is null && operation.Meta.Find("timeout") is { } unreadable)
        {
            report.Differs(unreadable.Id, "its timeout cannot be read, so Quorate's default applies");
        }

        return timeout > TimeSpan.Zero ? new("timeout", CibText.Format(timeout.Value)) : null;
    }

    private void ReportOptions(Operation operation)
    {
        foreach (NamedValue option in operation.Meta.Pairs.Concat(operation.Parameters.Pairs))
        {
            if (option.Name is "start-delay" or "interval-origin" && CibText.Duration(option.Value) != TimeSpan.Zero)
            {
                report.Differs(option.Id, $"{option.Name} is ignored: a start is not delayed, and checks begin one interval after it");
            }
            else if (option.Name != Depth && operation.Parameters.Pairs.Contains(option))
            {
                report.Differs(option.Id, $"the parameter {option.Name} of one operation is left out");
            }
            else if (option.Name is not ("timeout" or "on-fail" or "enabled" or "start-delay" or "record-pending" or "depth" or Depth))
            {
                report.Note(option.Id, $"the operation's option {option.Name} is not used");
            }
        }

        if (operation.Interval > TimeSpan.Zero
            && operation.Name is not ("monitor" or "status" or "start" or "stop" or "promote" or "demote"))
        {
            report.Differs(operation.Id, $"it is left out: {operation.Name} is not repeated");
        }
        else if (operation.Name is "monitor" or "status" && operation.Interval == TimeSpan.Zero)
        {
            report.Differs(operation.Id, "it is left out: a probe has the timeout of the recurring check, and at least Quorate's default");
        }
        else if (operation.Name is not ("monitor" or "status" or "start" or "stop" or "promote" or "demote" or "notify" or "migrate_to"))
        {
            report.Note(operation.Id, $"the settings of {operation.Name} are not used"
                + (operation.Name.StartsWith("reload", StringComparison.Ordinal) ? "; a changed parameter restarts the resource" : ""));
        }
    }
}
