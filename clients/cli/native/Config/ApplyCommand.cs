using System.CommandLine;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Cli.Editing;
using Quorate.Cli.Files;
using Quorate.Cli.Validate;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Editing;
using Quorate.Model.Resources;

namespace Quorate.Cli.Config;

/// <summary><c>quorate config apply FILE</c>. The scheduler decides about versions, conditions and warnings.</summary>
internal sealed class ApplyCommand
{
    private const int WaitSecondsDefault = 300;
    private const int WaitSecondsMax = 3600;

    private readonly Argument<string> _file = new("FILE") { Description = "The new cluster.conf; - reads standard input." };
    private readonly Option<bool> _autoVersion =
        Flag("--auto-version", "Ignore the file's config_version. Changed content gets the next version, and unchanged content none.");

    private readonly Option<int?> _ifVersion =
        new("--if-version") { Description = "Refuse the change unless this version is active.", HelpName = "N" };

    private readonly Option<bool> _dryRun = Flag("--dry-run", "Show the result and change nothing.");
    private readonly Option<bool> _strict = Flag("--strict", "Refuse a file that has warnings.");
    private readonly Option<int?> _wait = new("--wait")
    {
        Description = $"Wait until the change has taken effect on the services, by default for at most {WaitSecondsDefault} s.",
        HelpName = "[SECONDS]",
    };

    private readonly Option<string?> _requestId =
        new("--request-id") { Description = "Idempotency key: a repeated request with the same key runs only once.", HelpName = "ID" };

    private readonly Option<bool> _force =
        Flag("--force", "Accept new warnings, and do not check added and changed resources on the nodes.");
    private readonly Option<bool> _yes = Confirmation.Option();
    private readonly Option<bool> _json = JsonOutput.Option();

    public static Command Create()
    {
        ApplyCommand apply = new();
        Command command = new("apply", "Validate and apply a cluster.conf. Services may restart or move; check with --dry-run.")
        {
            apply._file, apply._autoVersion, apply._ifVersion, apply._dryRun, apply._strict, apply._wait, apply._requestId, apply._force,
            apply._yes, apply._json,
        };
        OptionNumber.Limit(apply._wait, 1, WaitSecondsMax, "seconds");
        command.SetAction(apply.RunAsync);
        return command;
    }

    /// <summary>Gives this command's <c>--wait</c> its default unless a number follows. The parser would take FILE for the value.</summary>
    public static string[] WithDefaultWait(string[] args)
    {
        int command = Array.IndexOf(args, "config");
        string[] options = [.. args.TakeWhile(word => word != "--")];
        int at = Array.IndexOf(options, "--wait");
        return command >= 0 && at > command && args[command + 1] == "apply" && !long.TryParse(options.ElementAtOrDefault(at + 1), out _)
            ? [.. args[..(at + 1)], $"{WaitSecondsDefault}", .. args[(at + 1)..]]
            : args;
    }

    private static Option<bool> Flag(string name, string description) => new(name) { Description = description };

    private static CommandReply Refusal(string reason) => new() { Code = (int)ResultCode.Invalid, Reasons = [reason] };

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        string path = parsed.GetRequiredValue(_file);
        bool isJson = parsed.GetValue(_json);
        ApplyReport report = new(path, parsed.GetValue(_dryRun), isJson);
        await using StringWriter unreadable = new();
        if (ConfigurationFile.ReadText(path, unreadable) is not { } text)
        {
            Console.Error.Write(unreadable.ToString());
            return isJson ? report.Print(Refusal(unreadable.ToString().TrimEnd())) : ExitCode.Refused;
        }

        // The scheduler reports all other findings, but it may run where no agents are installed.
        ConfigurationResult read = ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn);
        string[] warnings =
            [.. (await new InstalledAgents().CheckAsync(read, cancellation)).Select(problem => ConfigurationFile.Format(path, problem))];
        if (warnings.Length > 0 && parsed.GetValue(_strict))
        {
            return report.Print(Refusal("") with { Reasons = [EditFindings.StrictRefusal, .. warnings] });
        }

        Array.ForEach(warnings, Console.Error.WriteLine);
        using ClusterApi api = ClusterApi.FromEnvironment();
        ApplyRequests requests = new(api, cancellation);
        ApplyConfiguration command = CommandOf(parsed, text);
        int? wait = report.IsDryRun ? null : parsed.GetValue(_wait);
        bool listsDifferences = isJson || report.IsDryRun;
        bool confirms = !listsDifferences && !parsed.GetValue(_yes) && command.IsForced != true && Confirmation.IsPossible;
        if (confirms && await requests.PreviewAsync(text) is { Refusal: null, ForceReason: null } preview
            && !await Confirmation.AllowsAsync(preview.Simulation, cancellation))
        {
            return report.Print(Refusal(Confirmation.Declined));
        }

        ApplyRequests.Baseline? baseline = listsDifferences ? await requests.SimulateAsync(text) : null;
        CommandReply reply = await api.ApplyConfigurationAsync(command, cancellation);
        if (reply.Result != ResultCode.Success)
        {
            return report.Print(reply with { Version = baseline?.Active.Version, OldVersion = baseline?.Active.Version });
        }

        if (baseline is not null && reply.Changed == true && read.Configuration is { } after)
        {
            report = report with { Differences = await requests.CompareAsync(baseline, reply.OldVersion, after) };
        }

        RolloutView? rollout = wait is { } seconds ? await new RolloutWait(api, reply).RunAsync(seconds, cancellation) : null;
        return (report with { Rollout = rollout }).Print(reply);
    }

    /// <summary>Options that were not given stay null, so that they are not sent.</summary>
    private ApplyConfiguration CommandOf(ParseResult parsed, string text) => new()
    {
        RequestId = parsed.GetValue(_requestId) ?? Guid.NewGuid().ToString("N"),
        Text = text,
        IsForced = parsed.GetValue(_force),
        AutoVersion = parsed.GetValue(_autoVersion) ? true : null,
        IfVersion = parsed.GetValue(_ifVersion),
        DryRun = parsed.GetValue(_dryRun) ? true : null,
        Strict = parsed.GetValue(_strict) ? true : null,
    };
}
