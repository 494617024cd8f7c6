using System.CommandLine.Parsing;
using System.Xml.Linq;
using Quorate.Cli.Import.Cib;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Converts the quorum device of <c>corosync.conf</c>, with its heuristics.</summary>
internal static class QuorumDevice
{
    private const int IntervalDefaultMilliseconds = 30_000;

    public static XElement Convert(CorosyncFile device, int nodes, ImportReport report)
    {
        report.Differs(CorosyncFindings.Source, "the database replaces the quorum device"
            + (nodes == 2 ? "; on a third machine, such as that of qnetd, run: quorate join --witness TOKEN" : ""));
        int votes = CibText.Score(device["votes"]) ?? (device.Section("net")?["algorithm"] == "lms" ? nodes - 1 : 1);
        XElement[] heuristics = device.Section("heuristics") is { } section ? [.. Heuristics(section, report)] : [];
        return new(
            "quorumd", new XAttribute("votes", votes), heuristics is []
                ? null : new XAttribute("min_score", heuristics.Length), heuristics);
    }

    private static IEnumerable<XElement> Heuristics(CorosyncFile section, ImportReport report)
    {
        bool isOn = section["mode"] is "on" or "sync";
        int seconds = Math.Max(1, (CibText.Score(section["interval"]) ?? IntervalDefaultMilliseconds) / 1000);
        foreach (string name in section.Keys.Where(key => key.StartsWith("exec_", StringComparison.Ordinal)))
        {
            // Corosync runs it without a shell.
            string program = string.Join(' ', CommandLineParser.SplitCommandLine(section[name] ?? "").Select(ShellWord.Quote));
            if (!isOn)
            {
                report.Note(name, "the heuristics are off, so it is left out");
                continue;
            }

            report.Differs(name, "it becomes a <heuristic>: services leave a node that fails it, also without a partition (see lease.md)");
            yield return new(
                "heuristic", new XAttribute("program", program), new XAttribute("interval", seconds), new XAttribute("tko", 1));
        }
    }
}
