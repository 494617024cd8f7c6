using System.Text.RegularExpressions;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Agents;

/// <summary>Recognizes an exit status that comes from a fault of a script, and therefore says nothing about its resource.</summary>
/// <remarks>
/// Shells exit with 2 after a syntax error, and most tools with 1 after any error. For an init script's status, both mean "dead". The
/// codes cannot simply be distrusted, because many scripts fail both stop and status with them after their daemon has crashed.
/// Agents run with <c>LC_ALL=C</c>, so error messages are not translated.
/// </remarks>
internal static partial class ScriptFaults
{
    private const int ShellError = 2;
    private const int NotExecutable = 126;
    private const int NotFound = 127;
    private const int KilledByFirstSignal = 129;
    private const int KilledByTermination = 143;

    /// <summary>True for a site's own script or agent. The OCF agents of a clone have other checks around their actions.</summary>
    public static bool AppliesTo(AgentInvocation run) => run is { Class: AgentClass.Lsb or AgentClass.Rgmanager }
        or { Class: AgentClass.Ocf, Provider: not ("heartbeat" or "quorate"), InClone: null };

    /// <summary>True if dash, bash, Python or Perl has rejected the script.</summary>
    public static bool HasSyntaxError(AgentResult result) =>
        result.ExitCode is 1 or ShellError or byte.MaxValue && SyntaxError().IsMatch(result.Errors);

    /// <summary>Why the failed status action of a resource that has run here is no proof of a stop; null if it counts.</summary>
    /// <param name="status">The result of the status action.</param>
    /// <param name="hasStopped">True if the resource's stop action has returned 0.</param>
    /// <param name="hasStorage">True if the service has a file system. The script's programs may be gone with it.</param>
    /// <param name="isEdited">True if the script has changed since it last reported a running resource.</param>
    public static string? Find(AgentResult status, bool hasStopped, bool hasStorage, bool isEdited) => status.ExitCode switch
    {
        _ when HasSyntaxError(status) => "the script has a syntax error",
        >= KilledByFirstSignal and <= KilledByTermination => "a program of the script was killed",
        NotExecutable or NotFound when !hasStorage => "the script cannot run one of its programs",
        _ when UnreachableManager().IsMatch(status.Errors) => "the script cannot reach systemd, libvirt or the container engine",
        _ when hasStopped => null,
        _ when !hasStorage && MissingPart().IsMatch(status.Errors) => "the script lacks a program, a library or a variable",
        1 or ShellError when !hasStorage && UnreadableFile().IsMatch(status.Errors) => "the script cannot read one of its files",
        1 or ShellError when isEdited => "the script has changed since it last worked, and no stop has succeeded",
        _ => null,
    };

    [GeneratedRegex(@": \d+: Syntax error: |line \d+: (syntax error near unexpected token|syntax error: unexpected end|unexpected EOF)"
        + @"|\n(Syntax|Indentation|Tab)Error: |aborted due to compilation errors")]
    private static partial Regex SyntaxError();

    [GeneratedRegex("connect to (the Docker daemon|Podman|the hypervisor|bus:|system scope bus)")]
    private static partial Regex UnreachableManager();

    [GeneratedRegex(@": \d+: \S+: not found|: command not found|: \.: cannot open |: unbound variable|: parameter not set"
        + @"|error while loading shared libraries|\n(Import|ModuleNotFound|Name|Attribute)Error: |Can't locate \S+ in @INC")]
    private static partial Regex MissingPart();

    /// <summary>In the words of bash and Python. A file that exists only while the daemon runs is rightly missing after a crash.</summary>
    [GeneratedRegex(@"(line \d+: |\n(FileNotFound|Permission)Error: )(?!.*(pid|\block|\.sock|/run/|/proc/))"
        + ".*(No such file or directory|Permission denied)")]
    private static partial Regex UnreadableFile();
}
