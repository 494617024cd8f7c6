using Quorate.Cli.Display;
using Quorate.Cli.Why;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Status;

/// <summary>The output of <c>quorate status SERVICE</c>.</summary>
internal static class ResourceTable
{
    private const int OutputLinesMax = 2;

    public static IEnumerable<string> Lines(ServiceResourcesView view, DateTimeOffset now, int width) =>
    [
        .. Terminal.Fit([.. Heading(view.Service), ""], width),
        .. view.Members is { } members
            ? TextTable.Lines([["Service", "State", "Health", "Reason"], .. members.Select(Row)], width)
            : TextTable.Lines([["Resource", "State", "Last check", "Failures"], .. view.Resources.Select(one => Row(one, now))], width),
        .. view.Resources.Select(resource => resource.LastFailure).OfType<AgentRun>().DistinctBy(run => run.Id).SelectMany(run =>
            Terminal.Fit(["", $"Last failure, {Terminal.Span(now - run.At)} ago {CauseText.Headline(run)}"], width)
                .Concat(CauseText.Output(run, OutputLinesMax, indent: 4, width))),
        .. Terminal.Fit(view.Warning is null ? [] : ["", $"Warning: {view.Warning}"], width),
    ];

    private static string[] Heading(ServiceView service)
    {
        string[] state = [WhyText.State(service), $"Reason: {service.Reason}"];
        string health = $"Health: {HealthText.Summary(service)}";
        return service.Health is null ? state : HealthText.ContradictsState(service) ? [health, .. state] : [.. state, health];
    }

    private static string[] Row(ServiceView member) =>
        [member.Name.Value, member.State.ToString().ToLowerInvariant(), HealthText.Word(member.Health), HealthText.Reasons(member)];

    private static string[] Row(ResourceView resource, DateTimeOffset now)
    {
        string name = new string(' ', 2 * resource.Depth) + resource.Resource;
        (long Count, string Action)[] counts =
            [(resource.StartFailures, "start"), (resource.CheckFailures, "status"), (resource.StopFailures, "stop")];
        return resource.State == "group" ? [name, "", "", ""] :
        [
            name,
            resource.State,
            resource.LastCheckAt is { } at ? $"{Terminal.Span(now - at)} ago" : "-",
            string.Join(", ", counts.Where(one => one.Count > 0).Select(one => $"{one.Count} {one.Action}").DefaultIfEmpty("0")),
        ];
    }
}
