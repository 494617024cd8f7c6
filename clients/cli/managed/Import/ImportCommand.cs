using System.CommandLine;
using System.Text;
using System.Xml;
using Quorate.Cli.Import.Cib;
using Quorate.Cli.Import.Verification;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;
using Quorate.Model;

namespace Quorate.Cli.Import;

/// <summary><c>quorate import pacemaker</c>.</summary>
internal static class ImportCommand
{
    private const int Unreadable = 3;
    private const string LocalCorosync = "/etc/corosync/corosync.conf";

    public static Command Create()
    {
        Argument<string?> cib = new("CIB")
        {
            Description = "The output of cibadmin --query or pcs cluster cib, or a scheduler input (.bz2); - reads standard input. "
                + "Default: ask the local Pacemaker.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string?> corosync = new("--corosync")
        {
            Description = $"The cluster's corosync.conf, for its token and quorum settings. Default without CIB: {LocalCorosync}.",
            HelpName = "FILE",
        };
        Option<bool> verify =
            new("--verify") { Description = "Compare the placement with that of crm_simulate, also with each node down." };
        Option<bool> json = new("--json") { Description = "Print the configuration and the report as one JSON object." };
        Command pacemaker =
            new("pacemaker", "Write a cluster.conf for a Pacemaker cluster to standard output, and a report to standard error. "
            + "Exit: 0 same behavior, 1 differences, 2 resources refused, 3 unreadable.") { cib, corosync, verify, json };
        pacemaker.SetAction((parsed, cancellation) =>
            RunAsync(parsed.GetValue(cib), parsed.GetValue(corosync), parsed.GetValue(verify), parsed.GetValue(json), cancellation));
        return new("import", "Convert the configuration of another cluster manager.") { pacemaker };
    }

    private static async Task<int> RunAsync(
        string? cibFile, string? corosyncFile, bool verifies, bool asJson, CancellationToken cancellation)
    {
        try
        {
            return await ConvertAsync(cibFile, corosyncFile, verifies, asJson, cancellation);
        }
        catch (OutOfMemoryException)
        {
            // Caught here, where the document is no longer referenced.
            long mebibytes = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / (1024 * 1024);
            Console.Error.WriteLine($"quorate: the CIB is too large for the {mebibytes} MiB of memory that this process may "
                + "use; import it on a machine with more, or without its status: cibadmin --query --scope configuration");
            return Unreadable;
        }
    }

    private static async Task<int> ConvertAsync(
        string? cibFile, string? corosyncFile, bool verifies, bool asJson, CancellationToken cancellation)
    {
        corosyncFile ??= cibFile is null && File.Exists(LocalCorosync) ? LocalCorosync : null;
        string source =
            cibFile ?? (Console.IsInputRedirected ? "the local Pacemaker (to read a pipe, give -)" : "the local Pacemaker");
        try
        {
            string text = cibFile is null
                ? await SystemProgram.RunAsync([Find("cibadmin"), "--query"], cancellation, TimeSpan.FromMinutes(1))
                : await ImportInput.ReadAsync(cibFile, cancellation);
            CibDocument cib = CibDocument.Parse(text, DateTimeOffset.UtcNow);
            source = corosyncFile ?? source;
            CorosyncFile? corosync =
                corosyncFile is null ? null : CorosyncFile.Parse(await ImportInput.ReadAsync(corosyncFile, cancellation));
            source = "the converted configuration";
            PacemakerImport import = PacemakerImport.Of(cib, corosync);
            source = "--verify";
            Comparison? comparison = verifies ? await VerifyAsync(cib, import, cancellation) : null;
            source = "standard output";
            await using Stream output = Console.OpenStandardOutput();
            await output.WriteAsync(Encoding.UTF8.GetBytes(asJson ? ImportOutput.Json(import, comparison) : import.Text), cancellation);
            Console.Error.Write(asJson ? "" : ImportOutput.Report(import, comparison));
            return Math.Max(import.Report.ExitCode, comparison is { Differences: [_, ..] } ? (int)FindingKind.Difference : 0);
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or XmlException or FormatException or SetupException)
        {
            Console.Error.WriteLine(PlainText.Line($"quorate: {source}: {failure.Message}"));
            return Unreadable;
        }
    }

    private static Task<Comparison> VerifyAsync(CibDocument cib, PacemakerImport import, CancellationToken cancellation) =>
        new PlacementComparison(cib, import.Configuration, import.Services, Find("crm_simulate")).CompareAsync(cancellation);

    private static string Find(string program) => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Where(Path.IsPathRooted)
            .Select(directory => Path.Combine(directory, program)).FirstOrDefault(File.Exists)
        ?? SystemProgram.Find(program)
        ?? throw new SetupException($"{program} is missing; install the package pacemaker-cli-utils (RHEL and SLES: pacemaker-cli)");
}
