using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Findings;

namespace Quorate.Scheduler.Core.Redundancy;

/// <summary>The kinds and severities of a <see cref="ProblemView"/>, and the forms in which a problem is shown.</summary>
public static class Problems
{
    public const string Down = "down";
    public const string Warning = "warning";
    public const string Note = "note";

    public const string Etcd = "etcd";
    public const string Database = "database";
    public const string Broker = "broker";

    /// <summary>The service that passes a server's AMQP connections to the active broker.</summary>
    internal const string Proxy = "proxy";
    public const string Quorum = "quorum";

    /// <summary>The server of a pair would not take over from the other.</summary>
    internal const string Takeover = "takeover";

    /// <summary>Only this server of a pair has the newest commits.</summary>
    internal const string OneCopy = "one-copy";

    /// <summary>The server cannot use the pair's witness.</summary>
    internal const string Witness = "witness";

    /// <summary>Two machines are not a pair.</summary>
    internal const string Layout = "layout";

    /// <summary>The server's report is not renewed.</summary>
    public const string Silent = "silent";

    /// <summary>The server's scheduler runs, but quorate-repair does not.</summary>
    public const string Repair = "repair";

    /// <summary>Messages do not pass through the brokers.</summary>
    public const string Bus = "bus";

    /// <summary>A node was lost during an outage of the bus.</summary>
    public const string Node = "node";

    /// <summary>The identity of a problem.</summary>
    public static string KeyOf(ProblemView problem) => $"{problem.Server}/{problem.Kind}/{problem.Severity}";

    /// <summary>True if the server's member of an engine, or its quorum replica, cannot be counted on.</summary>
    public static bool Disables(ProblemView problem, string component) =>
        problem.Severity == Down && (problem.Kind == component || problem.Kind == Silent);

    /// <summary>The text, followed by the remedy.</summary>
    public static string Describe(ProblemView problem) => $"{problem.Text}. {problem.Remedy}".TrimEnd();

    /// <summary>The problem as a warning of <c>quorate status</c>.</summary>
    public static WarningView AsWarning(ProblemView problem) => new()
    {
        Kind = problem switch
        {
            { Severity: Note } => "server-note",
            { Kind: Bus } => "bus",
            { Kind: Node } => "node-lost",
            _ => "redundancy",
        },
        Code = CodeOf(problem),
        Subject = problem.Server,
        Text = Describe(problem),
    };

    /// <summary>The state of a server that has these problems.</summary>
    public static string StateOf(IReadOnlyList<ProblemView> problems) =>
        problems.Any(problem => problem.Kind == Silent) ? ComponentState.Unknown
        : problems.Any(problem => problem.Severity != Note) ? ComponentState.Degraded
        : ComponentState.Up;

    internal static string CodeOf(ProblemView problem) => FindingCodes.ControlPlane + problem.Kind;

    internal static string Enumerate(IReadOnlyList<string> words) =>
        words.Count < 2 ? string.Concat(words) : $"{string.Join(", ", words.SkipLast(1))} and {words[^1]}";
}
