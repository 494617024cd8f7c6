using System.Collections.Immutable;
using System.Xml;
using System.Xml.Linq;
using Quorate.Cli.Import.Cib;
using Quorate.Cli.Import.Conversion;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Cli.Import;

/// <summary>A converted CIB. The conversion reads nothing but its arguments.</summary>
/// <param name="Text">The <c>cluster.conf</c>.</param>
/// <param name="Configuration">The same, as Quorate reads it.</param>
/// <param name="Services">Its services and clones.</param>
/// <param name="Report">What was not converted exactly.</param>
internal sealed record PacemakerImport(
    string Text, ClusterConfiguration Configuration, List<ImportedService> Services, ImportReport Report)
{
    /// <summary>Converts, validates the result, and repeats that without the services that validation rejects.</summary>
    /// <remarks>Each repetition rejects at least one more primitive, so their number bounds the loop.</remarks>
    /// <exception cref="FormatException">The result is invalid, and leaving services out does not help.</exception>
    public static PacemakerImport Of(CibDocument cib, CorosyncFile? corosync)
    {
        Dictionary<string, string> rejected = new(StringComparer.Ordinal);
        while (true)
        {
            ImportReport report = new();
            (XElement cluster, List<ImportedService> services) = Convert(cib, corosync, rejected, report);
            string text = ConfText.Of(cluster, []);
            ConfigurationResult read =
                UnusableName.RefuseNew(ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn), active: null);
            int known = rejected.Count;
            Review(text, read, services, rejected, report);
            if (rejected.Count == known)
            {
                text = ConfText.Of(cluster, report.Findings);
                string? error = text.Length > ConfigurationLimits.TextLengthMax ? ConfigurationLimits.TooLarge
                    : read.Diagnostics.FirstOrDefault(problem => problem.Severity == ConfigSeverity.Error)?.PublicText;
                return error is null && read.Configuration is { } valid ? new(text, valid, services, report)
                    : throw new FormatException(error);
            }
        }
    }

    private static (XElement Cluster, List<ImportedService> Services) Convert(
        CibDocument cib, CorosyncFile? corosync, Dictionary<string, string> rejected, ImportReport report)
    {
        ImmutableArray<CibResource> resources = new ResourceReader(cib, report).Read();
        Constraints constraints = new ConstraintReader(cib, resources, report).Read();
        Dictionary<CibResource, string> refused = Refusals.Find(cib, resources, constraints, rejected);
        foreach (CibResource resource in resources.Where(refused.ContainsKey))
        {
            string members = string.Join(", ", resource.Members.Select(member => member.Id));
            Usage.Mark(resource.Element);
            report.Refuse(
                resource.Id, refused[resource] + (resource.Kind == "primitive" || members.Length == 0 ? "" : $"; left out: {members}"));
        }

        foreach (CibResource empty in resources.Where(resource => resource.Members.Count == 0 && !refused.ContainsKey(resource)))
        {
            report.Note(empty.Id, "it has no resources");
        }

        Locations locations = new(cib, constraints, report);
        locations.ReportLeftovers();
        List<ImportedService> services = new ServiceGrouping([.. resources.Except(refused.Keys)], constraints, locations, report).Group();
        NodeChoice choice = new(cib, services, report);
        services.ForEach(choice.LimitInstances);
        new ServiceLinks(services, constraints, report).Add();
        foreach (Placed primary in services.Select(service => service.Primary).OfType<Placed>())
        {
            choice.Attract(primary);
        }

        FenceMethods fencing = new(cib, resources, new(cib, constraints, new ImportReport()), report);
        ClusterFindings.Report(cib, fencing, report);
        Membership membership = new(cib, corosync, report);
        Capacities capacities = new(cib, services, report);
        XElement devices = new("fencedevices", fencing.Definitions());
        XElement cluster = new(
            "cluster", new XAttribute("name", membership.ClusterName), new XAttribute("config_version", 1),
            membership.Elements(fencing, capacities), devices.HasElements ? devices : null,
            new ServiceElements(cib, services, choice, capacities, report).Create(fencing.CoversAllNodes));
        constraints.Locations.GroupBy(location => location.Element)
            .Where(all => all.All(each => refused.ContainsKey(each.Subject.First.Top)))
            .ToList().ForEach(all => Usage.Mark(all.Key));
        new UnreadParts(cib, report).Report();
        CorosyncFindings.Report(corosync, report);
        return (cluster, services);
    }

    /// <summary>An error in a service rejects it. Every other finding of the validation is reported.</summary>
    private static void Review(
        string text, ConfigurationResult read, List<ImportedService> services, Dictionary<string, string> rejected, ImportReport report)
    {
        XElement[] named = [.. XDocument.Parse(text, LoadOptions.SetLineInfo).Descendants().Where(element => NameOf(element) is not null)];
        foreach (ConfigProblem problem in read.Diagnostics.Where(problem => problem.Code != ProblemCode.NoFenceDevice))
        {
            XElement? element = named.LastOrDefault(element => ((IXmlLineInfo)element).LineNumber <= problem.Line);
            XElement? service = element?.AncestorsAndSelf().FirstOrDefault(parent => parent.Name.LocalName is "service" or "clone" or "vm");
            string id = NameOf(service ?? element) ?? "cluster.conf", reason = $"{problem.PublicText} [{problem.Code}]";
            if (problem.Severity != ConfigSeverity.Error && problem.Code != ProblemCode.AgentCannotWork)
            {
                report.Differs(id, reason);
                continue;
            }

            report.Refuse(id, reason);
            IEnumerable<XElement> culprits = service is null ? []
                : service.Name == "vm" ? [.. services.Find(each => each.Id == id)?.Members.Select(each => each.Element) ?? []]
                : element is { } resource && resource.Parent == service ? [resource] : service.Elements();
            foreach (string member in culprits.Select(culprit => NameOf(culprit) ?? (string?)culprit.Attribute("id")).OfType<string>())
            {
                rejected.TryAdd(member, reason);
            }
        }
    }

    private static string? NameOf(XElement? element) => (string?)element?.Attribute("name");
}
