using System.CommandLine;
using System.CommandLine.Parsing;
using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Text;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Reports;

namespace Quorate.Cli.Setup;

/// <summary><c>quorate report [FILE]</c>.</summary>
internal static class ReportCommand
{
    public static Command Create()
    {
        Argument<string?> file = new("FILE") { Description = "Default: quorate-report-TIME.tar.gz.", Arity = ArgumentArity.ZeroOrOne };
        Option<DateTimeOffset?> since =
            Time("--since", "The beginning: a time such as '2026-01-31 03:00', or 30m, 2h or 7d ago. Default: 24h.");
        Option<DateTimeOffset?> until = Time("--until", "The end, in the same forms. Default: now.");
        Command command = new("report", "Write the servers' logs, status and configuration to one archive, without secrets.")
        {
            file, since, until,
        };
        return SetupCommand.Define(command, changesMachine: false, action: (parsed, steps, machine) =>
        {
            DateTimeOffset end = parsed.GetValue(until) ?? machine.Host.Time.GetUtcNow();
            DateTimeOffset start = parsed.GetValue(since) ?? end.AddDays(-1);
            string path = Path.GetFullPath(parsed.GetValue(file) ?? $"quorate-report-{end:yyyyMMdd-HHmmss}.tar.gz");
            SetupException.ThrowIfAny([start < end ? null : "--since must be before --until", Path.Exists(path) ? $"{path} exists" : null]);
            steps.Result["file"] = path;
            return steps.RunAsync($"write {path}", () => WriteAsync(path, start, end, machine));
        });
    }

    private static Option<DateTimeOffset?> Time(string name, string help) =>
        new(name) { Description = help, HelpName = "TIME", CustomParser = ParseTime };

    private static DateTimeOffset? ParseTime(ArgumentResult result)
    {
        string text = result.Tokens[0].Value;
        if (text is [.. var digits, ('m' or 'h' or 'd') and var unit] && ushort.TryParse(digits, out ushort count))
        {
            return TimeProvider.System.GetUtcNow().AddMinutes(-count * (unit == 'm' ? 1 : unit == 'h' ? 60 : 24 * 60));
        }

        if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out DateTimeOffset time))
        {
            result.AddError($"'{text}' is neither a time such as '2026-01-31 03:00' nor an age such as 2h");
        }

        return time;
    }

    private static async Task WriteAsync(string path, DateTimeOffset since, DateTimeOffset until, LocalMachine machine)
    {
        bool isServer = machine.Cluster.IsServer(machine.Node);
        string[] members = isServer ? [.. machine.Cluster.Members.Select(member => member.Name)] : [machine.Node];
        if (!isServer)
        {
            machine.Host.Log(LogEvent.Progress, $"This report covers only {machine.Node}. For the whole cluster, run it on a server too.");
        }

        Dictionary<string, string>[] parts = await Task.WhenAll(members.Select(member => FetchAsync(member, since, until, machine)));
        await using FileStream file = new(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
        await using GZipStream compressed = new(file, CompressionLevel.Optimal);
        await using TarWriter archive = new(compressed, leaveOpen: true);
        foreach ((string member, Dictionary<string, string> files) in members.Zip(parts))
        {
            foreach ((string name, string text) in files)
            {
                using MemoryStream content = new(Encoding.UTF8.GetBytes(text));
                PaxTarEntry entry = new(TarEntryType.RegularFile, $"report/{member}/{Path.GetFileName(name)}") { DataStream = content };
                await archive.WriteEntryAsync(entry, machine.Cancellation);
            }
        }
    }

    private static async Task<Dictionary<string, string>> FetchAsync(
        string member, DateTimeOffset since, DateTimeOffset until, LocalMachine machine)
    {
        try
        {
            SetupRequest request = machine.Peers.Request(member, SetupRequest.Report) with { Since = since, Until = until };
            return member == machine.Node ? await MachineReport.CollectAsync(since, until, machine)
                : machine.Cluster.RunsReplica(member) ? (await machine.Host.SendAsync(member, request, machine.Cancellation)).Files ?? []
                : throw new SetupException("it is not a server");
        }
        catch (SetupException failure)
        {
            machine.Host.Log(LogEvent.Warning, $"the report lacks {member}, so run quorate report there too: {failure.Message}");
            return new() { ["missing.txt"] = $"{failure.Message}\n" };
        }
    }
}
