using System.Xml.Linq;
using Quorate.Model.Resources;

namespace Quorate.Model.Configuration;

/// <summary>An attribute that is passed to a fence agent or an OCF agent. Only the agent's metadata shows whether it is known.</summary>
/// <param name="Agent">The name of a fence agent, or <c>provider:Type</c>.</param>
/// <param name="IsOfFenceAgent">False for an OCF agent.</param>
/// <param name="Name">The attribute's name.</param>
/// <param name="Element">The element, as messages name it.</param>
/// <param name="Line">The attribute's line.</param>
public sealed record AgentOption(string Agent, bool IsOfFenceAgent, string Name, string Element, int Line)
{
    /// <summary>Attributes that metadata need not list: Quorate reads or renames them, or the agents' library reads them.</summary>
    private static readonly string[] FenceNames =
    [
        "name", "agent", "action", "option", "nodename", "delay",
        "hostname", "udpport", "blade", "modulename", "module_name", "partition",
    ];

    private static readonly string[] OcfNames =
    [
        "name", "agent", "ref", "self_fence", "trace_ra", "trace_file", "trace_dir",
        AgentCall.NameParameterAttribute, AgentCall.EnvironmentAttribute,
    ];

    /// <summary>Returns a warning if the agent, given by its metadata, does not know the option; otherwise null.</summary>
    public ConfigProblem? Check(ResourceType metadata)
    {
        string[] known = [.. metadata.Parameters.Select(parameter => parameter.Name)];
        if (known.Contains(Name) || (IsOfFenceAgent && known.Contains(Name.Replace('-', '_'))))
        {
            return null;
        }

        string text = $"{Element}: {Name} is not a parameter of {Agent} as installed on this machine{NearestName.Hint(Name, known)}";
        return new(ConfigSeverity.Warning, ProblemCode.UnknownAttribute, Line, text);
    }

    internal static IEnumerable<AgentOption> In(XElement root, ResourceTypeCatalog types)
    {
        XElement[] definitions = [.. root.Elements("fencedevices").Elements("fencedevice")];
        ILookup<string?, string?> agents = definitions.ToLookup(device => device.Text("name"), device => device.Text("agent"));
        string[] serviceNames = [.. OcfNames, .. types.Find("service")?.Parameters.Select(parameter => parameter.Name) ?? []];
        return definitions.Concat(root.Elements("clusternodes").Descendants("device"))
            .SelectMany(device => Of(device, agents[device.Text("name")].FirstOrDefault(), FenceNames))
            .Concat(root.Elements("rm").Descendants("ocf").SelectMany(
                ocf => Of(ocf, ocf.Text("agent"), ocf.Parent?.Name.LocalName is "rm" or "resources" ? serviceNames : OcfNames)));
    }

    private static IEnumerable<AgentOption> Of(XElement element, string? agent, string[] exempt) => agent is null ? [] :
        from attribute in element.Attributes()
        let name = attribute.Name.LocalName
        where !exempt.Contains(name) && !name.StartsWith('_') && !name.StartsWith("CRM_meta_", StringComparison.Ordinal)
        select new AgentOption(agent, element.Name != "ocf", name, element.Label(), ProblemList.LineOf(attribute));
}
