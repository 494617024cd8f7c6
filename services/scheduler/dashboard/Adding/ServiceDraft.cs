using System.Xml.Linq;
using Quorate.Contracts;
using Quorate.Model.Editing;

namespace Quorate.Scheduler.Dashboard.Adding;

/// <summary>The content of the form of a service or fence device, or of one resource in it.</summary>
/// <param name="Type">A built-in type, or an OCF agent as <c>PROVIDER:TYPE</c>.</param>
/// <param name="Attributes">The fields. Empty ones are not set.</param>
/// <param name="Resources">The resources inside it.</param>
internal sealed record ServiceDraft(string? Type, Dictionary<string, string?>? Attributes, ServiceDraft?[]? Resources)
{
    public const int ResourcesMax = 50;

    private int Size => 1 + (Resources ?? []).Sum(resource => resource?.Size ?? 0);

    private Assignment[] Assignments =>
    [
        .. (Attributes ?? []).Where(pair => pair.Key.Length > 0 && !string.IsNullOrWhiteSpace(pair.Value))
            .Select(pair => new Assignment(pair.Key, pair.Value)),
    ];

    public ServiceName Name => new($"{Type}:{ValueOf("name")}");

    /// <summary>For an existing resource: its place among the elements in its parent.</summary>
    public int? Origin { get; init; }

    /// <summary>The resources in an element, with their <see cref="Origin"/>. The form leaves all other elements alone.</summary>
    public static (int Index, XElement Item)[] ResourcesIn(XElement? element) =>
        [.. (element?.Elements() ?? []).Index().Where(child => child.Item.Type() is not null)];

    /// <summary>Adds the service to the text of a <c>cluster.conf</c>, as <c>quorate service add</c> and <c>resource add</c> do.</summary>
    public EditResult AddTo(string text) =>
        ValueOf("name") is null ? new(text, "the service needs a name")
        : Size > 1 + ResourcesMax ? new(text, $"the form takes at most {ResourcesMax} resources; add the others in the editor")
        : ServiceEdits.Add(text, Name, Assignments) is var added && added.Refusal is not null ? added
        : (this with { Attributes = [] }).Replace(added.Text, Name);

    /// <summary>Changes only what differs from the text that the form was made from.</summary>
    public EditResult Replace(string text, ServiceName service) => EditResult.Of(text, root =>
        root.Section("rm").Service(service) is { } element ? Update(element, service.Name) : root.Section("rm").NoService(service));

    /// <summary>As <c>quorate device add</c>.</summary>
    public EditResult AddDevice(string text) => (ValueOf("name"), ValueOf("nodes")) is ({ } name, { } nodes)
        ? FenceEdits.Add(
            text, name, Type ?? "", method: null, nodes.Split(',', StringSplitOptions.TrimEntries),
            [.. Assignments.Where(option => option.Name is not ("name" or "nodes"))])
        : new(text, "the device needs a name and nodes");

    private string? ValueOf(string attribute) => Assignments.FirstOrDefault(assignment => assignment.Name == attribute)?.Value;

    private string? Update(XElement element, string service) => Assignment.Apply(element,
        from name in (Attributes ?? []).Keys
        // A field of the form cannot hold line breaks.
        let shown = element.Attributes().FirstOrDefault(old => old.Name.LocalName == name)?.Value.ReplaceLineEndings("").Trim()
        where (ValueOf(name) ?? "") != (shown ?? "")
        select new Assignment(name, ValueOf(name))) ?? UpdateResources(element, service);

    private string? UpdateResources(XElement parent, string service)
    {
        Dictionary<int, XElement> left = ResourcesIn(parent).ToDictionary();
        string? refusal = (Resources ?? []).OfType<ServiceDraft>()
            .Select(resource => resource.Origin is { } origin && left.Remove(origin, out XElement? old) ? resource.Update(old, service)
                : ResourceEdits.Add(parent, service, resource.Type ?? "", resource.Assignments)
                    ?? resource.UpdateResources(parent.Elements().Last(), service))
            .FirstOrDefault(found => found is not null);
        left.Values.Remove();
        return refusal;
    }
}
