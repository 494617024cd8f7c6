using System.CommandLine;
using Quorate.Cli.Status;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Editing;
using Quorate.Model.Resources;

namespace Quorate.Cli.Editing;

/// <summary><c>quorate service add|list|set|remove</c>.</summary>
internal static class ServiceEditCommands
{
    private const string Attributes = "Attributes, such as recovery=relocate; see `quorate agents describe service`.";

    public static Command Create()
    {
        Argument<string> service = new("SERVICE") { Description = "The service's name, or vm:NAME for a virtual machine." };
        ResourceOptions resources = new();
        EditCommand add = new("add", "Add a service. It starts unless autostart=0 is given.") { service };
        add.AfterApply = (parsed, session, cancellation) =>
            resources.Units(parsed) is [] ? Task.CompletedTask : ServiceAdvice.PrintAsync(session.Api, Name(parsed), cancellation);
        EditCommand remove = new("remove", "Stop and remove a service. A vm without child resources keeps running, unmanaged.") { service };
        remove.AfterApply = (parsed, session, cancellation) =>
            ClusterConfigurationReader.Read(session.Text, ResourceTypeCatalog.BuiltIn).Configuration?.FindService(Name(parsed)) is { } old
            && ReservedUnits.In(old.Tree).Select(ReservedUnits.UnitOf).ToArray() is [_, ..] units
                ? ServiceAdvice.AwaitReleaseAsync(session.Api, old.Name, units, cancellation) : Task.CompletedTask;
        return new("service", "Add, list, change or remove services.")
        {
            resources.AddTo(add).WithAttributes(canUnset: false, Attributes)
                .Edits((parsed, text, values) => resources.Apply(parsed, Name(parsed), ServiceEdits.Add(text, Name(parsed), values))),
            ListCommands.Services(),
            new EditCommand("set", "Change the attributes of a service. Some changes restart it; check with --dry-run.") { service }
                .WithAttributes(canUnset: true, Attributes)
                .Edits((parsed, text, values) => ServiceEdits.Set(text, Name(parsed), values)),
            remove.Edits((parsed, text, _) => ServiceEdits.Remove(text, Name(parsed))),
        };

        ServiceName Name(ParseResult parsed) => ServiceName.Parse(parsed.GetRequiredValue(service));
    }
}
