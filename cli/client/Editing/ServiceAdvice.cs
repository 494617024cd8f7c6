using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Waiting;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Cli.Editing;

/// <summary>Says what must change on the nodes for a new service. A distribution usually enables and starts a daemon everywhere.</summary>
internal static class ServiceAdvice
{
    private static readonly TimeSpan ListingTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>Prints to standard error. The service is added already, so a failed check is only a warning.</summary>
    public static async Task PrintAsync(ClusterApi api, ServiceName service, CancellationToken cancellation)
    {
        IEnumerable<string> lines;
        try
        {
            // The scheduler may not have loaded the new version yet.
            await new HealthWait(api.GetStatusAsync, TimeProvider.System)
                .RunAsync(new(service, Enum.GetValues<ServiceHealth>(), null), ListingTimeMax, cancellation);
            lines = Lines(await ProgressLine.WhileAsync(api.GetDoctorAsync(cancellation), "checking the nodes"), service);
        }
        catch (NoAnswerException failure)
        {
            lines = [$"warning: the nodes were not checked, so run quorate doctor: {failure.Message}"];
        }

        await Console.Error.WriteLineAsync(string.Join('\n', Terminal.Fit(lines, Terminal.Width)));
    }

    private static IEnumerable<string> Lines(DoctorView doctor, ServiceName service)
    {
        // A finding without a service says that a node was not checked completely.
        FindingView[] open =
        [
            .. doctor.Findings.Where(finding => finding is { Check: "autostart" or "shutdown-order" or "stray", Severity: not "ok" }
                && (finding.Service ?? service) == service),
        ];
        string name = ShellWord.Of(service);

        // One is enough: a copy on the node that was chosen for the start is not reported.
        bool hasCopies = open.Any(finding => finding is { Check: "stray", Service: not null });
        return
        [
            .. open.Select(finding => $"warning: {finding.Text} {finding.Remedy}"),
            .. hasCopies ? [$"It cannot start while it runs on several nodes. After stopping the copies, run: quorate enable {name}"]
                : Array.Empty<string>(),
            $"Once it runs, prove that it can move with: quorate drill {name}",
        ];
    }
}
