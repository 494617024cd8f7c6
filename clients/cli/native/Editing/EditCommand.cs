using System.CommandLine;
using Quorate.Cli.Api;
using Quorate.Cli.Files;
using Quorate.Contracts.Views;
using Quorate.Model;
using Quorate.Model.Editing;

namespace Quorate.Cli.Editing;

/// <summary>A command that edits the active configuration, with the arguments and options that such commands share.</summary>
internal sealed class EditCommand(string name, string description, bool acceptsWarnings = false) : Command(name, description)
{
    private readonly Argument<string[]> _values = new("NAME=VALUE") { Description = "Attributes; see `quorate agents describe TYPE`." };
    private readonly Option<string[]> _unset = new("--unset") { Description = "Remove an attribute. Can be repeated.", HelpName = "NAME" };

    private readonly Option<string[]> _secrets = new("--secret")
    {
        Description = "Set an attribute from a file, or else from a prompt or one line of standard input. Can be repeated.",
        HelpName = "NAME[=FILE]",
    };

    private Assignment[] _secretValues = [];
    private Option<bool>? _yes;

    /// <summary>Runs after an edit of the text has been applied. The session has the text from before it.</summary>
    public Func<ParseResult, EditSession, CancellationToken, Task>? AfterApply { get; set; }

    /// <summary>Adds the attribute arguments, after the command's own.</summary>
    public EditCommand WithAttributes(bool canUnset, string? help = null)
    {
        _values.Description = help ?? _values.Description;
        Add(_values);
        Add(_secrets);
        if (canUnset)
        {
            Add(_unset);
        }

        return this;
    }

    /// <summary>For a command whose words do not show which services it stops.</summary>
    public EditCommand Confirms()
    {
        Add(_yes = Confirmation.Option());
        return this;
    }

    /// <summary>Sets the action to an edit of the text.</summary>
    /// <param name="edit">Receives the command line, the active text and the attributes.</param>
    /// <param name="firstValue">Returns an attribute that the parser assigned to another argument, or null.</param>
    public Command Edits(Func<ParseResult, string, Assignment[], EditResult> edit, Func<ParseResult, string?>? firstValue = null) =>
        Runs(async (parsed, session, cancellation) =>
        {
            string[] words = [.. (parsed.GetValue(_values) ?? []).Prepend(firstValue?.Invoke(parsed)).OfType<string>()];
            string[] unset = parsed.GetValue(_unset) ?? [];
            if ((words.FirstOrDefault(word => word.IndexOf('=') < 1) ?? unset.FirstOrDefault(string.IsNullOrEmpty)) is { } invalid)
            {
                Console.Error.WriteLine($"quorate: expected NAME=VALUE or --unset NAME, found '{invalid}'");
                return ExitCode.Usage;
            }

            EditResult result = edit(parsed, session.Text,
            [
                .. words.Select(word => word.Split('=', 2)).Select(pair => new Assignment(pair[0], pair[1])),
                .. _secretValues,
                .. unset.Select(attribute => new Assignment(attribute, null)),
            ]);
            int code = result.Refusal is { } refusal ? session.Refuse(refusal) : await session.SubmitAsync(result.Text, cancellation);
            if (code == ExitCode.Done && !session.IsDryRun && AfterApply is not null)
            {
                await AfterApply(parsed, session, cancellation);
            }

            return code;
        });

    /// <summary>Sets an action that runs once the active configuration is loaded.</summary>
    public Command Runs(Func<ParseResult, EditSession, CancellationToken, Task<int>> run)
    {
        Option<bool> dryRun = new("--dry-run") { Description = "Show the effect and change nothing." };
        Option<bool> force =
            new("--force") { Description = "Apply the change despite new warnings or running copies.", Hidden = acceptsWarnings };
        Option<int?> version = new("--if-version") { Description = "Refuse the change unless this version is active.", HelpName = "N" };
        Option<bool> json = new("--json") { Description = "Print the result as JSON." };
        Array.ForEach<Option>([dryRun, force, version, json], Add);
        SetAction(async (parsed, cancellation) =>
        {
            try
            {
                // Before the configuration is read, because a prompt can wait for long.
                _secretValues = [.. (parsed.GetValue(_secrets) ?? []).Select(ReadSecret)];
            }
            catch (InvalidDataException failure)
            {
                Console.Error.WriteLine(PlainText.Line($"quorate: {failure.Message}"));
                return ExitCode.Usage;
            }

            using ClusterApi api = ClusterApi.FromEnvironment();
            ConfigurationView active = await api.GetConfigurationAsync(version: null, cancellation)
                ?? throw new NoAnswerException("the scheduler returned no configuration; check QUORATE_API");
            EditSession session = new(api, active.Version, active.Text ?? "")
            {
                IsDryRun = parsed.GetValue(dryRun),
                IsForced = acceptsWarnings || parsed.GetValue(force),
                IsJson = parsed.GetValue(json),
                Confirms = _yes is not null && !parsed.GetValue(_yes) && !parsed.GetValue(force),
            };
            return parsed.GetValue(version) is { } expected && expected != active.Version
                ? session.Refuse($"concurrent change: version {active.Version} is active, not {expected}", Contracts.ResultCode.Again)
                : await run(parsed, session, cancellation);
        });
        return this;
    }

    private static Assignment ReadSecret(string word) => word.Split('=', 2) switch
    {
        [[_, ..] attribute] => new(attribute, SecretInput.Read(attribute, SecretInput.StandardInput)) { IsSecret = true },
        [[_, ..] attribute, var file] => new(attribute, SecretInput.Read(attribute, file)) { IsSecret = true },
        _ => throw new InvalidDataException("--secret takes NAME or NAME=FILE"),
    };
}
