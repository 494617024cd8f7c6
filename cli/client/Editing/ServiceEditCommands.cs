using System.CommandLine;
using Quorate.Contracts;
using Quorate.Model.Editing;

namespace Quorate.Cli.Editing;

/// <summary><c>quorate service add|set|remove</c>.</summary>
internal static class ServiceEditCommands
{
    private const string Attributes = "Attributes, such as recovery=relocate; see `quorate agents describe service`.";

    public static Command Create()
    {
        Argument<string> service = new("SERVICE") { Description = "The service's name, or vm:NAME for a virtual machine." };
        ComposeOptions compose = new();
        return new("service", "Add, change or remove a service.")
        {
            compose.AddTo(new EditCommand("add", "Add a service. It starts unless autostart=0 is given.") { service })
                .WithAttributes(canUnset: false, Attributes)
                .Edits((parsed, text, values) => compose.Apply(parsed, Name(parsed), ServiceEdits.Add(text, Name(parsed), values))),
            new EditCommand("set", "Change the attributes of a service. Some changes restart it; check with --dry-run.") { service }
                .WithAttributes(canUnset: true, Attributes)
                .Edits((parsed, text, values) => ServiceEdits.Set(text, Name(parsed), values)),
            new EditCommand("remove", "Stop and remove a service. A vm without child resources keeps running, unmanaged.") { service }
                .Edits((parsed, text, _) => ServiceEdits.Remove(text, Name(parsed))),
        };

        ServiceName Name(ParseResult parsed) => ServiceName.Parse(parsed.GetRequiredValue(service));
    }
}
