using System.CommandLine;
using Quorate.Contracts;
using Quorate.Model.Editing;

namespace Quorate.Cli.Editing;

/// <summary><c>quorate resource add|set|remove</c>.</summary>
/// <remarks><c>--shared</c> takes the place of SERVICE, so that the other arguments arrive one position earlier.</remarks>
internal sealed class ResourceEditCommands(string subjectName, string subjectHelp)
{
    private readonly Argument<string> _service = new("SERVICE") { Description = "The service. Omit it with --shared." };
    private readonly Argument<string?> _subject = new(subjectName) { Description = subjectHelp, Arity = ArgumentArity.ZeroOrOne };
    private readonly Option<bool> _shared = new("--shared") { Description = "Edit a shared resource, which services use with ref=NAME." };
    private readonly Option<string[]> _parents = new("--parent")
    {
        Description = "The enclosing resource. If that is ambiguous, repeat the option, outermost first.",
        HelpName = "RESOURCE",
    };

    public static Command Create()
    {
        ResourceEditCommands added = new("TYPE", "A built-in type such as ip, or an OCF agent such as heartbeat:nginx.");
        ResourceEditCommands existing = new("RESOURCE", "TYPE:NAME, or NAME if that is unique.");
        Option<bool> recursive = new("--recursive") { Description = "Also remove the resources nested in it." };
        EditCommand remove = existing.Define("remove", "Stop and remove a resource.");
        remove.Add(recursive);
        return new("resource", "Add, change or remove a resource of a service.")
        {
            added.Define("add", "Add a resource. It starts if the service is running.").WithAttributes(canUnset: false).Edits(
                (parsed, text, values) => ResourceEdits.Add(text, added.Scope(parsed), added.Subject(parsed), values), added.FirstValue),
            existing.Define("set", "Change a resource. Most changes restart it and its children.").WithAttributes(canUnset: true).Edits(
                (parsed, text, values) => ResourceEdits.Set(text, existing.Scope(parsed), existing.Subject(parsed), values),
                existing.FirstValue),
            remove.Edits((parsed, text, _) => existing.FirstValue(parsed) is not null
                ? new(text, "give either a service or --shared")
                : ResourceEdits.Remove(text, existing.Scope(parsed), existing.Subject(parsed), parsed.GetValue(recursive))),
        };
    }

    private EditCommand Define(string name, string description)
    {
        EditCommand command = new(name, description) { _service, _subject, _parents, _shared };
        command.Validators.Add(result =>
        {
            if (!result.GetValue(_shared) && result.GetValue(_subject) is null)
            {
                result.AddError($"expected SERVICE {_subject.Name}, or --shared {_subject.Name}");
            }
        });
        return command;
    }

    private ResourceScope Scope(ParseResult parsed) =>
        new(parsed.GetValue(_shared) ? null : ServiceName.Parse(parsed.GetRequiredValue(_service)), parsed.GetValue(_parents) ?? []);

    private string Subject(ParseResult parsed) => (parsed.GetValue(_shared) ? parsed.GetValue(_service) : parsed.GetValue(_subject)) ?? "";

    private string? FirstValue(ParseResult parsed) => parsed.GetValue(_shared) ? parsed.GetValue(_subject) : null;
}
