using System.Xml;
using System.Xml.Linq;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;

namespace Quorate.Model.Resources;

/// <summary>Describes built-in resource types and OCF agents in one form, for operators.</summary>
public static class AgentDescriptions
{
    /// <summary>Returns <c>PROVIDER:TYPE</c> for that form or Pacemaker's <c>ocf:PROVIDER:TYPE</c>; otherwise null.</summary>
    public static string? OcfName(string text)
    {
        string name = text.Split(':') is ["ocf", var provider, var type] ? $"{provider}:{type}" : text;
        return AgentCall.ParseAgentName(name) is null ? null : name;
    }

    /// <summary>The error message for a name that is neither a built-in type nor an OCF agent.</summary>
    public static string UnknownType(string name) =>
        $"unknown resource type {name}{NearestName.Hint(name, ResourceTypeCatalog.BuiltIn.Types.Select(type => type.Name))}. "
        + "Name an OCF agent as PROVIDER:TYPE; see `quorate agents list`";

    /// <summary>Describes a built-in type.</summary>
    public static AgentView Of(ResourceType type) => new()
    {
        Name = type.Name,
        Summary = type.Summary,
        Description = string.Join('\n', type.Notes),
        Parameters = [.. type.Parameters.Select(parameter => new AgentParameterView
        {
            Name = parameter.Name,
            IsRequired = parameter.IsRequired || parameter.IsPrimary,
            Default = parameter.Default is "" ? null : parameter.Default,
            Description = parameter switch
            {
                { IsPrimary: true } => "Identifies the resource.",
                { NoEffect: { } reason } => $"No effect: {reason}.",
                { Inherit: { } source } => source.Split('%') is [var parent, var attribute]
                    ? $"Defaults to the {attribute} of the enclosing {parent}."
                    : $"Defaults to the {source} of the parent resource.",
                { IsReconfigurable: true } => "Can be changed without a restart.",
                _ => "",
            },
        })],
    };

    /// <summary>Describes an OCF agent from the output of its <c>meta-data</c> action; null if that is invalid.</summary>
    public static AgentView? Parse(string name, string metadata)
    {
        XmlReaderSettings settings = new()
        {
            DtdProcessing = DtdProcessing.Ignore,
            XmlResolver = null,
            MaxCharactersInDocument = AgentMetadata.CharactersMax,
        };
        try
        {
            return BoundedXml.Load(metadata.TrimStart(), settings) is not { Name.LocalName: "resource-agent" } root ? null : new()
            {
                Name = name,
                Summary = Paragraph(root.Element("shortdesc")),
                Description = Paragraph(root.Element("longdesc")),
                Parameters = [.. root.Elements("parameters").Elements("parameter").Select(Parameter)],
            };
        }
        catch (XmlException)
        {
            return null;
        }
    }

    private static AgentParameterView Parameter(XElement element) => new()
    {
        Name = element.Text("name") ?? "",
        IsRequired = BooleanText.Parse(element.Text("required") ?? "0") == true && element.Element("deprecated") is null
            && element.Text("deprecated") != "1",
        Type = element.Element("content")?.Text("type"),
        Default = element.Element("content")?.Text("default"),
        Description = Paragraph(element.Element("longdesc") ?? element.Element("shortdesc")),
    };

    private static string Paragraph(XElement? element) =>
        string.Join(' ', (element?.Value ?? "").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
}
