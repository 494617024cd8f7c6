using Quorate.Contracts;
using Quorate.Model.Editing;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Dashboard.Adding;

/// <summary>The content of the form that adds a service: the service, or one of its resources.</summary>
/// <param name="Type">A built-in type, or an OCF agent as <c>PROVIDER:TYPE</c>.</param>
/// <param name="Attributes">The fields. Empty ones are not set.</param>
/// <param name="Resources">The resources inside it.</param>
internal sealed record ServiceDraft(string? Type, Dictionary<string, string?>? Attributes, ServiceDraft?[]? Resources)
{
    /// <summary>Each resource costs one pass over the configuration.</summary>
    public const int ResourcesMax = 50;

    private int Size => 1 + (Resources ?? []).Sum(resource => resource?.Size ?? 0);

    private Assignment[] Assignments =>
    [
        .. (Attributes ?? []).Where(pair => pair.Key.Length > 0 && !string.IsNullOrWhiteSpace(pair.Value))
            .Select(pair => new Assignment(pair.Key, pair.Value)),
    ];

    public ServiceName Name => new($"{Type}:{ValueOf("name")}");

    /// <summary>Adds the service to the text of a <c>cluster.conf</c>, as <c>quorate service add</c> and <c>resource add</c> do.</summary>
    public EditResult AddTo(string text) =>
        ValueOf("name") is null ? new(text, "the service needs a name")
        : Size > 1 + ResourcesMax ? new(text, $"the form takes at most {ResourcesMax} resources; add the others in the editor")
        : AddResources(ServiceEdits.Add(text, Name, Assignments), new(Name, []));

    private string? ValueOf(string attribute) => Assignments.FirstOrDefault(assignment => assignment.Name == attribute)?.Value;

    private EditResult AddResources(EditResult edit, ResourceScope scope)
    {
        foreach (ServiceDraft resource in (Resources ?? []).OfType<ServiceDraft>().TakeWhile(_ => edit.Refusal is null))
        {
            // The edit refuses a type that is neither built in nor an OCF agent.
            ResourceType? type = ResourceTypeCatalog.BuiltIn.FindInAnyCase(resource.Type ?? "");
            string name = $"{type?.Name ?? "ocf"}:{resource.ValueOf(type?.Primary.Name ?? "name") ?? scope.Service?.Name}";
            edit = ResourceEdits.Add(edit.Text, scope, resource.Type ?? "", resource.Assignments);
            edit = resource.AddResources(edit, scope with { Parents = [.. scope.Parents, name] });
        }
        return edit;
    }
}
