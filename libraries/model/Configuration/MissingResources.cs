using System.Collections.Immutable;
using System.Xml.Linq;
using Quorate.Model.Resources;

namespace Quorate.Model.Configuration;

/// <summary>Finds the resources that are written in a service but are not in its tree, whatever the reason was for skipping them.</summary>
internal static class MissingResources
{
    private const string UnknownType = "unknown resource type";

    public static void ReportUnknownType(XElement element, ResourceTypeCatalog types, ProblemList problems)
    {
        if (MisplacedElements.HasPlace(element))
        {
            return;
        }

        (string effect, IEnumerable<string> others) = element.Parent?.Name.LocalName switch
        {
            "rm" => ("it cannot be started", ClusterSchema.ResourceManager.Children.Select(child => child.Name)),
            "resources" or "resource-defaults" => ("it is ignored", []),
            _ => ("its service is incomplete and cannot be started", [ClusterSchema.Action.Name]),
        };
        string hint = NearestName.Hint(element.Name.LocalName, types.Types.Select(type => type.Name).Concat(others));
        problems.Warning(
            ProblemCode.UnknownElement,
            element,
            $"{element.Label()}: {UnknownType}, so {effect}{hint}. To use another agent, write <ocf agent=\"provider:Type\" .../>");
    }

    /// <summary>Describes the outermost skipped elements of a service. Each loaded element is annotated with its definition.</summary>
    public static ImmutableArray<string> Of(XElement service, ProblemList problems)
    {
        HashSet<string> loaded = [.. service.Descendants().Where(IsLoaded).Select(Signature)];
        return
        [
            .. service.DescendantsAndSelf().Where(IsLoaded).Elements()
                .Where(child => !IsLoaded(child) && IsResource(child) && (child.HasElements || !loaded.Contains(Signature(child))))
                .Select(child => Describe(child, CauseOf(problems.LastCodeOf(child)))),
        ];
    }

    /// <summary>A service that stands for a child of <c>rm</c> of unknown type, so that status shows it; null if it has no name.</summary>
    public static ServiceDefinition? Placeholder(XElement element, ResourceTypeCatalog types)
    {
        string type = element.Name.LocalName;
        string? name = element.Text("name") ?? element.Text("ref") ?? element.Text("vmid")
            ?? element.Attributes().Where(MayBeShown).FirstOrDefault(attribute => types.Find("service")?.Parameters
                .Any(parameter => attribute.Name == parameter.Name) != true)?.Value;
        if (string.IsNullOrWhiteSpace(name) || types.FindInAnyCase(type) is not null || MisplacedElements.HasPlace(element))
        {
            return null;
        }

        ResourceParameter primary = new("name", IsPrimary: true, IsUnique: true, IsRequired: true, IsReconfigurable: false, null, null);
        ResourceNode tree = new()
        {
            Type = new() { Name = type, Parameters = [primary], Actions = [], Children = [], MaxInstances = 1 },
            Name = name,
            Attributes = ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal).Add(primary.Name, name),
            Children = [],
            Actions = [],
            Line = ProblemList.LineOf(element),
        };
        return new()
        {
            Name = new(tree.Label),
            IsAutostart = BooleanText.Parse(element.Text("autostart") ?? "1") == true,
            Exclusive = 0,
            Recovery = RecoveryPolicy.Restart,
            MaxRestarts = 0,
            RestartExpireTime = TimeSpan.Zero,
            Tree = tree,
            Line = tree.Line,
            MissingResources = [Describe(element, UnknownType)],
            IsPlaceholder = true,
        };
    }

    private static bool MayBeShown(XAttribute attribute) =>
        attribute.Parent is { } element && !FenceElements.Contains(element)
        && !SecretText.Of(attribute).Any();

    private static bool IsLoaded(XElement element) => element.Annotation<ResourceDefinition>() is not null;

    private static bool IsResource(XElement element) => element.Name.LocalName != "action"
        && (!MisplacedElements.HasPlace(element) || (element.Name == "resources" && element.HasElements));

    /// <summary>Equal for a resource that a service lists twice: the second is skipped, but nothing is missing.</summary>
    private static string Signature(XElement element) =>
        $"{element.Name}\0{string.Join('\0', element.Attributes().Select(attribute => $"{attribute.Name}={attribute.Value}"))}";

    private static string Describe(XElement element, string cause) => $"{element.Label()} (line {ProblemList.LineOf(element)}: {cause})";

    private static string CauseOf(string? code) => code switch
    {
        ProblemCode.UnknownElement => UnknownType,
        ProblemCode.UnresolvedReference or ProblemCode.ReferenceToInline => "not defined in <resources>",
        ProblemCode.MissingAttribute => "a required attribute is missing",
        ProblemCode.Collision or ProblemCode.TooManyReferences => "already used elsewhere",
        ProblemCode.BadValue => "invalid attributes",
        ProblemCode.BadAgentName => "invalid agent name",
        _ => "not allowed there",
    };
}
