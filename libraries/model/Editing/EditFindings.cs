using System.Globalization;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Model.Editing;

/// <summary>Finds the problems that an edit introduces, so that old warnings do not block unrelated edits.</summary>
public static class EditFindings
{
    /// <summary>The reason of a strict apply that was refused.</summary>
    public const string StrictRefusal = "the configuration has warnings and was not applied; correct them, or omit --strict";

    /// <summary>The OCF agents of the resources that are new or changed.</summary>
    public static IEnumerable<string> ChangedAgents(ConfigurationResult before, ConfigurationResult after)
    {
        ILookup<string, ResourceDefinition> old = OcfResources(before).ToLookup(resource => resource.Name);
        return OcfResources(after).Where(resource => !old[resource.Name].Any(same => same.Attributes.SequenceEqual(resource.Attributes)))
            .Select(resource => resource.Attributes["agent"]).Where(agent => AgentCall.ParseAgentName(agent) is not null).Distinct();
    }

    /// <summary>The fence agents that get an option which they did not have before.</summary>
    internal static IEnumerable<string> ChangedFenceAgents(ConfigurationResult before, ConfigurationResult after) =>
        after.AgentOptions.Where(option => option.IsOfFenceAgent)
            .ExceptBy(before.AgentOptions.Select(old => (old.Agent, old.Name)), option => (option.Agent, option.Name))
            .Select(option => option.Agent).Distinct();

    /// <summary>A warning for each agent that no node has, unless the configuration used it before.</summary>
    internal static IEnumerable<ConfigProblem> OfMissingAgents(
        ConfigurationResult before, ConfigurationResult after, IEnumerable<string> agents) =>
        from agent in agents.Except(OcfResources(before).Select(resource => resource.Attributes["agent"])).Order(StringComparer.Ordinal)
        select new ConfigProblem(
            ConfigSeverity.Warning, ProblemCode.BadAgentName, OcfResources(after).First(one => one.Attributes["agent"] == agent).Line,
            $"{agent} is not installed on any node; see `quorate agents list`");

    /// <summary>Why an edit with these new findings needs force; null if it does not.</summary>
    /// <remarks>A valid setting of rgmanager that has no effect here is no mistake.</remarks>
    internal static string? Objection(IEnumerable<ConfigProblem> introduced) =>
        introduced.Where(problem => !IsAdvice(problem) && problem.Code is not (ProblemCode.NotYetUsed or ProblemCode.QuorumDiskIgnored))
            .ToArray() is [var first, .. var others]
            ? $"the change causes new warnings ({first.Code}: {first.PublicText.TrimEnd('.')}"
                + (others is [] ? ")" : $", and {others.Length} more)")
            : null;

    /// <summary>All errors, and the warnings that are new. Resources of the given agents are checked against their metadata.</summary>
    public static IEnumerable<ConfigProblem> Between(ConfigurationResult before, ConfigurationResult after, IReadOnlyList<AgentView> agents)
    {
        HashSet<string> known = [.. All(before, agents).Select(WithoutLines)];
        return All(UnusableName.RefuseNew(after, before.Configuration), agents)
            .Where(problem => problem.Severity == ConfigSeverity.Error || !known.Contains(WithoutLines(problem)));
    }

    /// <summary>True for a warning about the whole cluster, which can first appear when a correct service is added.</summary>
    public static bool IsAdvice(ConfigProblem problem) => problem.Code is ProblemCode.NoFenceDevice or ProblemCode.TwoNodesNeedEachOther;

    /// <summary>True for a finding that refuses a strict apply: all but advice, and a node that did not respond.</summary>
    public static bool RefusesStrictly(ConfigProblem problem) => !IsAdvice(problem) && problem.Code != ProblemCode.ResourceNotChecked;

    private static string WithoutLines(ConfigProblem problem) =>
        string.Concat(problem.Text.Split("line ").SelectMany(part => part.SkipWhile(char.IsAsciiDigit)));

    private static IEnumerable<ResourceDefinition> OcfResources(ConfigurationResult read) =>
        (read.Configuration?.Resources ?? []).Where(resource => resource.Type.Name == "ocf");

    private static IEnumerable<ConfigProblem> All(ConfigurationResult read, IReadOnlyList<AgentView> agents) =>
        read.Diagnostics.Concat(agents.SelectMany(agent => UnknownParameters(read, agent).Concat(InvalidParameters(read, agent))));

    private static IEnumerable<ConfigProblem> UnknownParameters(ConfigurationResult read, AgentView agent) =>
        from option in read.AgentOptions
        let names = agent.Parameters.Select(parameter => parameter.Name)
        where option.Agent == agent.Name && names.Any() && !names.Contains(option.Name)
            && !(option.IsOfFenceAgent && names.Contains(option.Name.Replace('-', '_')))
        select new ConfigProblem(ConfigSeverity.Warning, ProblemCode.UnknownAttribute, option.Line,
            $"{option.Element}: {option.Name} is not a parameter of {agent.Name}{NearestName.Hint(option.Name, names)}")
        {
            // A misplaced quote makes a name of a part of a password.
            PublicText = $"{option.Element}: {(option.IsOfFenceAgent ? "an attribute" : option.Name)} is not a parameter of {agent.Name}"
                + NearestName.Hint(option.Name, names),
        };

    /// <summary>These are warnings, because the metadata of some agents is stricter than their code.</summary>
    private static IEnumerable<ConfigProblem> InvalidParameters(ConfigurationResult read, AgentView agent) =>
        from resource in OcfResources(read)
        where resource.Attributes["agent"] == agent.Name
        from parameter in agent.Parameters
        let need = UnmetNeed(parameter, resource.Attributes.GetValueOrDefault(parameter.Name, ""))
        where need is not null
        select new ConfigProblem(ConfigSeverity.Warning, ProblemCode.BadValue, resource.Line,
            $"<ocf> \"{resource.Name}\": {agent.Name} requires {need} for {parameter.Name}");

    private static string? UnmetNeed(AgentParameterView parameter, string value) => parameter switch
    {
        _ when value.Length == 0 => parameter is { IsRequired: true, Default: null } ? "a value" : null,
        _ when value == parameter.Default => null,
        { Type: "integer" } when !long.TryParse(value, CultureInfo.InvariantCulture, out _) => "an integer",
        { Type: "boolean" } when BooleanText.Parse(value) is null => "a boolean",
        _ => null,
    };
}
