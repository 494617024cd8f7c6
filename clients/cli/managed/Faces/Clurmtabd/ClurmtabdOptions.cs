using System.CommandLine;
using System.CommandLine.Parsing;
using Quorate.Rmtab.Service.Tables;

namespace Quorate.Cli.Faces.Clurmtabd;

/// <summary>What <c>clurmtabd</c> was asked for.</summary>
/// <param name="MountPoint">The directory, absolute.</param>
/// <param name="Table">The node's table of NFS clients, absolute.</param>
/// <param name="PollSeconds">How often to look at it; null where the settings say that.</param>
/// <param name="SettingsFile">What is read again at a hangup, absolute.</param>
/// <param name="IsForeground">It does not leave the terminal.</param>
/// <param name="IsOnce">It brings both tables together, and ends.</param>
/// <param name="IsDetached">It is the daemon that a <c>clurmtabd</c> started, which waits for it to be ready.</param>
internal sealed record ClurmtabdOptions(
    string MountPoint, string Table, int? PollSeconds, string SettingsFile, bool IsForeground, bool IsOnce, bool IsDetached)
{
    /// <summary>The first line is the original's.</summary>
    public const string Usage = """
        usage: clurmtabd <mount-point>
               clurmtabd [--rmtab FILE] [--poll SECONDS] [--settings FILE] [--foreground | --once] <mount-point>
        """;

    private const string Detached = "--detached";

    /// <summary>Whether its messages go to the system's log too: there is, or will be, nobody who reads its standard error.</summary>
    public bool IsLogged => IsDetached || !(IsForeground || IsOnce);

    /// <summary>Reads a command line.</summary>
    /// <param name="args">Without the program's name.</param>
    /// <param name="problems">What is wrong with it, where null is returned; nothing for a mere call for help.</param>
    public static ClurmtabdOptions? Read(IReadOnlyList<string> args, out IReadOnlyList<string> problems)
    {
        Argument<string> mountPoint = new("mount-point");
        Option<string> table = new("--rmtab") { DefaultValueFactory = _ => SystemTable.DefaultPath };
        Option<int?> poll = new("--poll");
        Option<string> settings = new("--settings") { DefaultValueFactory = _ => ClurmtabdSettings.DefaultFile };
        Option<bool> foreground = new("--foreground");
        Option<bool> once = new("--once");
        Option<bool> detached = new(Detached);
        poll.Validators.Add(typed =>
        {
            if (typed.Tokens is [var token] && !(int.TryParse(token.Value, out int seconds) && ClurmtabdSettings.IsPollInRange(seconds)))
            {
                typed.AddError($"--poll takes {ClurmtabdSettings.PollSecondsMin} to {ClurmtabdSettings.PollSecondsMax} seconds, not '{token.Value}'");
            }
        });
        // The parser takes an option that it does not know for an argument.
        mountPoint.Validators.Add(typed =>
        {
            if (typed.Tokens is [{ Value: ['-', ..] option }])
            {
                typed.AddError($"there is no option '{option}'");
            }
        });
        mountPoint.Validators.Add(RefuseEmpty);
        table.Validators.Add(RefuseEmpty);
        settings.Validators.Add(RefuseEmpty);
        Command command = new("clurmtabd") { mountPoint, table, poll, settings, foreground, once, detached };

        ParseResult parsed = command.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null });
        problems = args.Count == 0 ? [] : [.. parsed.Errors.Select(error => error.Message).Distinct()];
        return parsed.Errors.Count > 0 ? null : new ClurmtabdOptions(
            Path.GetFullPath(parsed.GetRequiredValue(mountPoint)),
            Path.GetFullPath(parsed.GetRequiredValue(table)),
            parsed.GetValue(poll),
            Path.GetFullPath(parsed.GetRequiredValue(settings)),
            parsed.GetValue(foreground),
            parsed.GetValue(once),
            parsed.GetValue(detached));
    }

    private static void RefuseEmpty(SymbolResult typed)
    {
        if (typed.Tokens is [{ Value: "" }])
        {
            typed.AddError("the path must not be empty");
        }
    }

    /// <summary>The command line of the daemon that this one starts.</summary>
    public IEnumerable<string> OfDaemon() =>
    [
        Detached, "--rmtab", Table, "--settings", SettingsFile, .. PollSeconds is { } seconds ? (string[])["--poll", $"{seconds}"] : [], MountPoint,
    ];
}
