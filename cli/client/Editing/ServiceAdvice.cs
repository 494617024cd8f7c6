using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Waiting;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Cli.Editing;

/// <summary>Waits until the nodes have reserved the units of a new service, and says what remains to be changed on them.</summary>
internal static class ServiceAdvice
{
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>Prints to standard error. The service is added already, so a failed check is only a warning.</summary>
    public static async Task PrintAsync(ClusterApi api, ServiceName service, CancellationToken cancellation)
    {
        IEnumerable<string> lines;
        try
        {
            // The extra copies stop before the first start, and must not be reported meanwhile.
            await new HealthWait(api.GetStatusAsync, TimeProvider.System).RunAsync(
                new(service, [ServiceHealth.Ok, ServiceHealth.Degraded, ServiceHealth.Off], null), StartTimeMax, cancellation);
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
        return
        [
            .. open.Select(finding => $"warning: {finding.Text} {finding.Remedy}"),
            $"Once it runs, prove that it can move with: quorate drill {ShellWord.Of(service)}",
        ];
    }
}
