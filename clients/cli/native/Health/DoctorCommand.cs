using System.CommandLine;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Local;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Health;

/// <summary><c>quorate doctor [--json]</c>, with the first line and exit status of a monitoring plugin.</summary>
internal static class DoctorCommand
{
    private const int LabelWidth = 10;

    public static Command Create()
    {
        Option<bool> json = new("--json") { Description = "Print JSON." };
        Command command = new("doctor", "Check whether a failover would work. Exits with 0 ok, 1 warning, 2 critical, 3 unknown.") { json };
        command.SetAction((parsed, cancellation) =>
        {
            LocalFallback local = new(cancellation);
            return local.RunAsync(limit => ExamineAsync(parsed.GetValue(json), local, limit), cancellation);
        });
        return command;
    }

    private static async Task<int> ExamineAsync(bool asJson, LocalFallback local, CancellationToken cancellation)
    {
        using ClusterApi api = ClusterApi.FromEnvironment();
        try
        {
            DoctorView view = await ProgressLine.WhileAsync(api.GetDoctorAsync(cancellation), "checking nodes and fence devices");
            Terminal.Write(asJson ? [JsonSerializer.Serialize(view, ApiJson.Default.DoctorView)] : Lines(view));
            if (view.Status == "critical" && InstalledCluster.IsSelected() && await LacksDatabaseAsync(api, cancellation))
            {
                await local.ShowAsync();
            }

            return view.Status switch { "ok" => 0, "warning" => 1, "critical" => 2, _ => ExitCode.NoAnswer };
        }
        catch (AccessRefusedException refusal)
        {
            // The usual status for a refused token is 1, which a monitoring system reads as a warning.
            throw new NoAnswerException(refusal.Message, refusal);
        }
    }

    private static async Task<bool> LacksDatabaseAsync(ClusterApi api, CancellationToken cancellation)
    {
        try
        {
            return (await api.GetStatusAsync(cancellation)).ControlPlane?.Database.State == ComponentState.Unreachable;
        }
        catch (NoAnswerException)
        {
            return true;
        }
    }

    private static IEnumerable<string> Lines(DoctorView view) =>
    [
        $"Failover {view.Status.ToUpperInvariant()}: "
            + string.Join(", ", view.Findings.CountBy(finding => finding.Severity).Select(count => $"{count.Value} {count.Key}")),
        .. view.Findings.SelectMany(finding => Terminal.Wrap(
            finding.Severity.ToUpperInvariant().PadRight(LabelWidth), $"{finding.Text} {finding.Remedy}", LabelWidth, Terminal.Width)),
    ];
}
