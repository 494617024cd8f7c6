using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using System.Runtime.InteropServices;
using Quorate.Cli.Agents;
using Quorate.Cli.Api;
using Quorate.Cli.Arbiter;
using Quorate.Cli.Attributes;
using Quorate.Cli.Commands;
using Quorate.Cli.Config;
using Quorate.Cli.Display;
using Quorate.Cli.Drill;
using Quorate.Cli.Editing;
using Quorate.Cli.Events;
using Quorate.Cli.Faces;
using Quorate.Cli.Fence;
using Quorate.Cli.Health;
using Quorate.Cli.Help;
using Quorate.Cli.Messages;
using Quorate.Cli.Operations;
using Quorate.Cli.Queues;
using Quorate.Cli.Restraints;
using Quorate.Cli.RgTest;
using Quorate.Cli.Rolls;
using Quorate.Cli.Simulate;
using Quorate.Cli.Status;
using Quorate.Cli.Timing;
using Quorate.Cli.Tokens;
using Quorate.Cli.Validate;
using Quorate.Cli.Waiting;
using Quorate.Cli.Why;
using Quorate.Contracts;
using Quorate.Contracts.Commands;

namespace Quorate.Cli;

/// <summary>The words after <c>quorate</c>, and what runs for each.</summary>
/// <remarks>
/// Every subcommand is a factory that is called only when its word was typed (or when all of them are listed for help): a
/// command that needs a web server or a parser must not slow down one that only asks a question.
/// </remarks>
internal static class CommandLine
{
    private const string About =
        "Quorate keeps each service running on exactly one node of a cluster.\n\n"
        + "The scheduler's address comes from QUORATE_API (http://HOST:PORT), from .lab/env in this directory or a parent, or from this "
        + "machine's installation.\n"
        + "Exit status: 0 done, 1 refused or failed, 2 usage, 3 no response.";

    /// <summary>What an interrupted command may take to end: the demo stops a whole cluster.</summary>
    private static readonly TimeSpan InterruptTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>Each also needs an example in <see cref="CommandGroup"/>, which gives it its place in the help.</summary>
    internal static readonly (string Word, Func<Command> Create)[] Subcommands =
    [
        ("status", StatusCommand.Create),
        ("wait", WaitCommand.Create),
        ("why", WhyCommand.Why),
        ("logs", LogsCommand.Create),
        ("doctor", DoctorCommand.Create),
        ("diff", DiffCommand.Create),
        ("drill", DrillCommand.Create),
        ("history", WhyCommand.History),
        ("availability", AvailabilityCommand.Create),
        ("events", EventsCommand.Create),
        ("operations", OperationsCommand.Create),
        .. CommandCatalogue.Subcommands.Select(command => (command.Name, new Func<Command>(() => ServiceCommands.Create(command)))),
        ("roll", RollCommand.Create),
        ("drain", DrainCommands.Drain),
        ("undrain", DrainCommands.Undrain),
        ("attributes", AttributeCommand.Create),
        ("lock", ClusterSwitchCommands.Lock),
        ("unlock", ClusterSwitchCommands.Unlock),
        ("fence", FenceCommand.Create),
        ("queues", QueuesCommand.Create),
        ("maintenance", ClusterSwitchCommands.Maintenance),
        ("arbiter", ArbiterCommand.Create),
        ("health", HealthCommand.Create),
        ("token", TokenCommand.Create),
        ("alert", Alerts.AlertCommand.Create),
        ("validate", ValidateCommand.Create),
        ("config", ConfigCommand.Create),
        ("service", ServiceEditCommands.Create),
        ("resource", ResourceEditCommands.Create),
        ("domain", DomainEditCommands.Create),
        ("device", DeviceCommands.Create),
        ("agents", AgentsCommand.Create),
        ("messages", MessagesCommand.Messages),
        ("explain", MessagesCommand.Explain),
        ("simulate", SimulateCommand.Create),
        ("timing", TimingCommand.Create),
        ("rg_test", RgTestCommand.Create),
    ];

    /// <summary>True if the first word names a command of the client. All else, the full help too, needs the companion.</summary>
    public static bool IsClientCommand(string[] args) => Synonyms.Resolve(args) is [var word, ..]
        && (Array.Exists(Subcommands, command => command.Word == word) || Face.Find(word) is not null);

    /// <summary>Runs one command line.</summary>
    /// <returns>One of <see cref="ExitCode"/>, or the subcommand's own code.</returns>
    public static async Task<int> RunAsync(string[] args, AdminCommands? admin = null)
    {
        admin ??= new AdminCommands([], []);
        args = Synonyms.Resolve(args);
        if (args.Length > 0 && Face.All.Concat(admin.Faces).FirstOrDefault(tool => tool.Word == args[0]) is { } face)
        {
            return await RunFaceAsync(face, args[1..]);
        }

        if (PacemakerWords.Equivalent(args.FirstOrDefault()) is { } equivalent)
        {
            await Console.Error.WriteLineAsync($"quorate: there is no command '{args[0]}'; {equivalent}");
            return ExitCode.Usage;
        }

        Option<string?> tokenFile = new("--token-file")
        {
            Description = $"A file with the API token. Default: {ApiToken.Variable}, or the file named by {ApiToken.FileVariable}.",
            HelpName = "FILE",
            Recursive = true,
        };
        args = ApplyCommand.WithDefaultWait(args);
        RootCommand root = Build(args, tokenFile, admin);
        // A service may be called "@web": arguments are taken as they are, never as the name of a file of arguments.
        ParseResult parsed = root.Parse(args.Length == 0 ? ["--help"] : args, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (parsed is { CommandResult.Command: { Subcommands: [_, ..] known, Arguments: [] }, UnmatchedTokens: [[not '-', ..] word, ..] })
        {
            string hint = NameSuggestion.Hint(word, known.Where(command => !command.Hidden).Select(command => command.Name));
            return await ExplainUsageAsync(parsed, [$"there is no command '{word}'{hint}"]);
        }

        if (FindUnknownOption(parsed, args) is { } unknown)
        {
            return await ExplainUsageAsync(parsed, [$"there is no option '{unknown}' (put ' -- ' before a name that starts with '-')"]);
        }

        if (parsed.Errors.Count > 0)
        {
            return await ExplainUsageAsync(parsed, parsed.Errors.Select(error => error.Message));
        }

        if (parsed.GetValue(tokenFile) is { } typedFile)
        {
            // As if it stood in the environment: every command looks for the cluster and its token there, and a word typed now counts more.
            Environment.SetEnvironmentVariable(ApiToken.FileVariable, typedFile);
            Environment.SetEnvironmentVariable(ApiToken.Variable, null);
        }

        return await InvokeAsync(parsed);
    }

    private static async Task<int> InvokeAsync(ParseResult parsed)
    {
        try
        {
            return parsed.Action is HelpAction help ? ShowHelp(parsed, help) : await parsed.InvokeAsync(new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = InterruptTimeMax,
            });
        }
        catch (AccessRefusedException refusal)
        {
            await Console.Error.WriteLineAsync($"quorate: {refusal.Message}");
            return ExitCode.Refused;
        }
        catch (NoAnswerException silence)
        {
            await Console.Error.WriteLineAsync($"quorate: {silence.Message}");
            if (InstalledCluster.IsSelected() && Local.LocalSurvey.ReadPair()?.Notice is { } notice)
            {
                await Console.Error.WriteLineAsync($"quorate: {notice}");
            }

            return ExitCode.NoAnswer;
        }
        catch (IOException broken) when (Console.IsOutputRedirected)
        {
            // A full disk, or a reader that went away: what was printed is not all.
            await Console.Error.WriteLineAsync($"quorate: cannot write the output: {broken.Message}");
            return ExitCode.Refused;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync("quorate: interrupted; a command that was sent may still be carried out (quorate status shows it)");
            return ExitCode.NoAnswer;
        }
    }

    private static int ShowHelp(ParseResult parsed, HelpAction standard)
    {
        if (parsed.CommandResult.Command is RootCommand root)
        {
            Terminal.Write(HelpText.Overview(root, Terminal.Width));
        }
        else
        {
            standard.Invoke(parsed);
            Terminal.Write(HelpText.Examples(NameOf(parsed)));
        }

        return ExitCode.Done;
    }

    private static RootCommand Build(string[] args, Option<string?> tokenFile, AdminCommands admin)
    {
        RootCommand root = new(About) { tokenFile };
        root.HelpName = "quorate"; // Some commands run in quorate-admin.
        (string Word, Func<Command> Create)[] all = [.. Subcommands, .. admin.Subcommands];
        var typed = Array.Find(all, candidate => args.Length > 0 && candidate.Word == args[0]);
        foreach (var (_, create) in typed.Create is null ? all : [typed])
        {
            root.Subcommands.Add(create());
        }

        if (typed.Create is null)
        {
            foreach (Face face in Face.All.Concat(admin.Faces))
            {
                root.Subcommands.Add(new Command(face.Word, face.Description)); // for the help alone: see RunFaceAsync
            }
        }

        return root;
    }

    /// <summary>A tool of the original reads its command line itself: getopt(3) and the parser here disagree about order and about "-x" behind a name.</summary>
    private static async Task<int> RunFaceAsync(Face face, string[] args)
    {
        face.Prepare?.Invoke();
        using CancellationTokenSource interruption = new();
        using PosixSignalRegistration interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal =>
        {
            signal.Cancel = true;
            interruption.Cancel();
        });
        try
        {
            return await face.RunAsync(args, interruption.Token);
        }
        catch (OperationCanceledException)
        {
            return ExitCode.Interrupted;
        }
    }

    /// <summary>The first word before <c>--</c> that looks like an option and is none: the parser would take it for a name and blame another word.</summary>
    private static string? FindUnknownOption(ParseResult parsed, string[] args)
    {
        int end = Array.IndexOf(args, "--");
        HashSet<string> before = [.. args.Take(end < 0 ? args.Length : end)];
        return parsed.CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(argument => argument.Tokens.Select(token => token.Value))
            .Concat(parsed.UnmatchedTokens)
            .FirstOrDefault(word => word.Length > 1 && word[0] == '-' && before.Contains(word));
    }

    private static async Task<int> ExplainUsageAsync(ParseResult parsed, IEnumerable<string> problems)
    {
        foreach (string problem in problems)
        {
            await Console.Error.WriteLineAsync($"quorate: {problem}");
        }

        await Console.Error.WriteLineAsync($"Try: {NameOf(parsed)} --help");
        return ExitCode.Usage;
    }

    private static string NameOf(ParseResult parsed)
    {
        Stack<string> words = [];
        for (SymbolResult? at = parsed.CommandResult; at is CommandResult { Command: not RootCommand } command; at = command.Parent)
        {
            words.Push(command.Command.Name);
        }

        return string.Join(' ', words.Prepend("quorate"));
    }
}
