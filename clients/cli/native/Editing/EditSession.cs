using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Cli.Files;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Editing;
using Quorate.Model.Resources;

namespace Quorate.Cli.Editing;

/// <summary>Checks an edit of one configuration version, and then previews or applies it. Methods return exit codes.</summary>
internal sealed record EditSession(ClusterApi Api, int Version, string Text)
{
    public bool IsDryRun { get; init; }

    public bool IsForced { get; init; }

    public bool IsJson { get; init; }

    /// <summary>True to ask at a terminal before running services stop.</summary>
    public bool Confirms { get; init; }

    /// <summary>The file that the operator edits; null if line numbers would refer to a text that nobody sees.</summary>
    public string? EditedFile { get; init; }

    public int Refuse(string reason, ResultCode code = ResultCode.Invalid) =>
        Report(new() { Code = (int)code, Reasons = [reason], Changed = false });

    /// <summary>True once another version is active, after which no retry of this edit can succeed.</summary>
    public async Task<bool> IsOutdatedAsync(CancellationToken cancellation) =>
        (await Api.GetConfigurationAsync(version: null, cancellation))?.Version != Version;

    public async Task<int> SubmitAsync(string edited, CancellationToken cancellation)
    {
        if (!IsDryRun && ConfigurationVersion.IsOnlyDifference(Text, edited))
        {
            string reason = $"No change: version {Version} remains active.";
            return Report(new() { Code = 0, Reasons = [reason], Changed = false, Version = Version, OldVersion = Version });
        }

        // The checks below must see the text as it will be stored.
        edited = ConfigurationVersion.Set(edited, Version + 1L);
        if (edited.Length > ConfigurationLimits.TextLengthMax)
        {
            return Refuse(ConfigurationLimits.TooLarge);
        }

        ConfigurationResult before = ClusterConfigurationReader.Read(Text, ResourceTypeCatalog.BuiltIn);
        ConfigurationResult after = ClusterConfigurationReader.Read(edited, ResourceTypeCatalog.BuiltIn);
        ConfigurationPreview preview = await PreviewRequest.SendAsync(Api, edited, Version, cancellation);
        foreach (string warning in await DeviceWarnings.FindAsync(Api, before.Configuration, after.Configuration, cancellation))
        {
            Console.Error.WriteLine(EditText.Join([$"warning: {warning}"]));
        }

        await PrintAsync(PreviewRequest.NewFindings(preview));
        if (await FindRefusalAsync(preview, cancellation) is { } refusal)
        {
            return Refuse(refusal);
        }

        string[] changes = (before.Configuration, after.Configuration) is ({ } old, { } next)
            ? [.. ChangeReport.Lines(ConfigurationDelta.Between(old, next), preview.Simulation?.Services)]
            : [];
        if (IsDryRun)
        {
            return await ShowAsync(preview, changes);
        }

        // The nodes have just been asked.
        ApplyConfiguration command = new()
        {
            RequestId = Guid.NewGuid().ToString("N"),
            Text = edited,
            BaseVersion = Version,
            IsForced = IsForced || preview.Refusal is null,
        };
        try
        {
            CommandReply reply = await Api.ApplyConfigurationAsync(command, cancellation);
            IEnumerable<string> notes =
                (reply.Reasons ?? []).Where(line => line.StartsWith(ChangeReport.LeaseTimeStays, StringComparison.Ordinal));
            return Report(reply.Code == 0 ? reply with { Reasons = [$"Applied version {Version + 1}.", .. changes, .. notes] } : reply);
        }
        catch (NoAnswerException failure) when (failure is not AccessRefusedException)
        {
            throw new NoAnswerException($"the change may have been applied; repeat it with --if-version {Version}. {failure.Message}");
        }
    }

    /// <summary>The cluster stops the copies of a unit if the operator agrees. Any other objection needs <c>--force</c>.</summary>
    private async Task<string?> FindRefusalAsync(ConfigurationPreview preview, CancellationToken cancellation)
    {
        string? objection = IsForced ? null : preview.ForceReason;
        bool canAsk = !IsJson && Confirmation.IsPossible;
        bool isUnchecked = preview.Findings.Any(finding => finding.Code == ProblemCode.ResourceNotChecked);
        return preview.Findings switch
        {
            var findings when findings.Any(finding => finding.Severity == "error") => "the new configuration has errors",
            var findings when objection is not null
                && !findings.Any(finding => finding.Code == ProblemCode.UnitHasCopies && finding.Text == objection) =>
                $"{objection}; correct it{(isUnchecked ? " or try again" : "")}, or use --force",
            _ when IsDryRun => null,
            _ when objection is not null && !canAsk => $"{objection}; confirm that with --force",
            _ when objection is not null && !await Confirmation.AskAsync("Stop these copies?", cancellation) => "the copies keep running",
            _ when Confirms && canAsk && !await Confirmation.AllowsAsync(preview.Simulation, cancellation) => Confirmation.Declined,
            _ => null,
        };
    }

    private async Task PrintAsync(IEnumerable<ConfigProblem> findings)
    {
        foreach (ConfigProblem finding in findings)
        {
            await Console.Error.WriteLineAsync(EditedFile is null ? EditText.Of(finding) : ConfigurationFile.Format(EditedFile, finding));
        }
    }

    private async Task<int> ShowAsync(ConfigurationPreview preview, string[] changes)
    {
        if (preview.Refusal is { } refusal)
        {
            return Refuse(refusal, preview.IsConflict ? ResultCode.Again : ResultCode.Invalid);
        }

        await Console.Out.WriteLineAsync(IsJson
            ? JsonSerializer.Serialize(preview, EditingJson.Default.ConfigurationPreview)
            : EditText.Join([$"Dry run: version {Version} remains active.", .. changes, .. EditText.Placement(preview)]));
        return ExitCode.Done;
    }

    private int Report(CommandReply reply)
    {
        bool isDone = reply.Result == ResultCode.Success;
        string text = EditText.Join(reply.Reasons ?? []);
        if (IsJson || isDone)
        {
            Console.WriteLine(IsJson ? JsonSerializer.Serialize(reply, ApiJson.Default.CommandReply) : text);
        }
        else
        {
            Console.Error.WriteLine($"quorate: configuration not changed: {text}");
        }

        return isDone ? ExitCode.Done : ExitCode.Refused;
    }
}
