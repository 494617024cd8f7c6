using System.Diagnostics;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Status;
using Quorate.Cli.Waiting;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Cli.Editing;

/// <summary>Waits until the nodes have reserved or released the units of a service, and says what remains to be done.</summary>
internal static class ServiceAdvice
{
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StopTimeMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Prints to standard error. The service is added already, so a failed check is only a warning.</summary>
    public static async Task PrintAsync(ClusterApi api, ServiceName service, CancellationToken cancellation)
    {
        IEnumerable<string> lines;
        try
        {
            // The extra copies stop before the first start, and must not be reported meanwhile.
            WaitResult start = await new HealthWait(api.GetStatusAsync, TimeProvider.System).RunAsync(
                new(service, [ServiceHealth.Ok, ServiceHealth.Degraded, ServiceHealth.Off], null), StartTimeMax, cancellation);
            lines = Lines(await ProgressLine.WhileAsync(api.GetDoctorAsync(cancellation), "checking the nodes"), service);
            lines = start.Problem is not null && start.Service is { } late ? lines.Prepend($"warning: {HealthText.Sentence(late)}") : lines;
        }
        catch (NoAnswerException failure)
        {
            lines = [$"warning: the nodes were not checked, so run quorate doctor: {failure.Message}"];
        }

        Console.Error.WriteLine(string.Join('\n', Terminal.Fit(lines, Terminal.Width)));
    }

    /// <summary>Afterwards an operator can start the units, and no stop of the cluster undoes that.</summary>
    public static async Task AwaitReleaseAsync(ClusterApi api, ServiceName service, string[] units, CancellationToken cancellation)
    {
        string line = $"{string.Join(" and ", units)}: stopped, and disabled on the nodes; systemctl can start it again";
        try
        {
            long began = Stopwatch.GetTimestamp();
            while ((await api.GetStatusAsync(cancellation)).Services.Any(one => one.Name == service && one.Owner is not null))
            {
                if (Stopwatch.GetElapsedTime(began) > StopTimeMax)
                {
                    line = $"warning: {service} has not stopped yet; see quorate status";
                    break;
                }

                await Task.Delay(Pause, cancellation);
            }

            // A node responds only after systemd has reloaded.
            await ProgressLine.WhileAsync(api.GetDoctorAsync(cancellation), "releasing the units");
        }
        catch (NoAnswerException failure)
        {
            line = $"warning: {service} may not have stopped yet: {failure.Message}";
        }

        Console.Error.WriteLine(string.Join('\n', Terminal.Fit([line], Terminal.Width)));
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
