using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Hosting.Settings;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Editing;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Configuration;

/// <summary>
/// Puts a new <c>cluster.conf</c> into force: checked, stored, its services given rows, published, all in one transaction; the answer says what
/// it changes. What runs follows it afterwards, step by step, whoever crashes meanwhile (rule S13).
/// </summary>
/// <remarks>Source: rgmanager.md 2.9; messages #5 to #8.</remarks>
internal sealed class ConfigurationChange(
    DecisionWriter writer, ConfigurationHolder holder, EvaluationSignals signals, CommandAuthor author, TimeProvider time,
    QuorateOptions options, ILogger<ConfigurationChange> logger)
{
    /// <summary>The command, as the history calls it.</summary>
    public const string Command = "apply-configuration";

    /// <summary>How many changes an answer lists; <c>quorate config diff</c> shows all.</summary>
    private const int ReasonsMax = 50;

    /// <summary>How many findings an answer lists; <c>quorate validate</c> shows all.</summary>
    public const int FindingsMax = 500;

    /// <summary>Carries out one command, once for each request id.</summary>
    /// <param name="work">The transaction.</param>
    /// <param name="command">The command.</param>
    /// <param name="review">Its preview; null if none was made.</param>
    /// <param name="ct">Ends it.</param>
    /// <returns>The operation with its answer, or that of another command that had the same id; and whether it was there before.</returns>
    public async Task<(OperationRow Row, bool IsRepeated)> ApplyAsync(
        UnitOfWork work, ApplyConfiguration command, EditReview? review, CancellationToken ct)
    {
        // First of all: a copy that comes meanwhile waits here, and then finds the answer.
        await ConfigurationStore.TakeTurnAsync(work, ct);
        DateTimeOffset now = time.GetUtcNow();
        OperationRow wanted = new()
        {
            RequestId = command.RequestId,
            Operation = Guid.NewGuid().ToString("N"),
            Command = Command,
            Author = author.Of(work),
            ReportedLogin = author.LoginOf(work),
            State = OperationRow.Accepted,
            RequestedAt = now.ToUnixTimeMilliseconds(),
        };
        OperationRow stored = await OperationStore.AddAsync(work, wanted, ct);
        if (stored.Operation != wanted.Operation)
        {
            return (stored, IsRepeated: true);
        }
        (ResultCode result, ImmutableArray<string> reasons, NewVersion? next) = await DecideAsync(work, command, review, ct);
        if (next is (var offered, var text))
        {
            await StoreAsync(work, offered, text, command.RequestId, now, ct);
            await AddServicesAsync(work, offered, now, ct);
            work.OnCommitted(() =>
            {
                holder.Replace(offered);
                signals.NeedSweep();
            });
        }
        logger.ConfigurationApplied(command.RequestId, result, reasons[0]);
        bool isRefused = result != ResultCode.Success;
        await writer.AnswerConfigurationAsync(
            work, new Effect.Answer(command.RequestId, result, null, reasons) { IsRefused = isRefused }, ct);
        return (await OperationStore.ReadAsync(work.Connection, command.RequestId, ct) ?? stored, IsRepeated: false);
    }

    /// <summary>The result that <see cref="ApplyAsync"/> would have now. Stores nothing, not even the request id.</summary>
    public async Task<CommandAnswered> DryRunAsync(UnitOfWork work, ApplyConfiguration command, EditReview? review, CancellationToken ct)
    {
        (ResultCode result, ImmutableArray<string> reasons, _) = await DecideAsync(work, command, review, ct);
        return ApplyOutcome.AddTo(new CommandAnswered
        {
            RequestId = command.RequestId,
            Operation = "",
            DryRun = true,
            Result = result,
            Code = (int)result,
            IsRefused = result != ResultCode.Success,
            Reasons = reasons,
        });
    }

    /// <summary>The text as it would be stored. An edit gets the version after its base.</summary>
    public static async Task<string> NumberedAsync(
        UnitOfWork work, ApplyConfiguration command, ClusterConfiguration current, CancellationToken ct)
    {
        // A quorum replica that was started with a newer file accepts only a version above its own.
        int? before = command.AutoVersion == true
            ? Math.Max(current.Version, (await MembershipStore.NewestAsync(work, ct))?.ConfigurationVersion ?? 0)
            : command.BaseVersion;
        string text = ConfigurationText.Normalize(command.Text);
        return before is { } version ? ConfigurationVersion.Set(text, version + 1L) : text;
    }

    /// <summary>Every service of a configuration has a row; those that were there stay as they are.</summary>
    public static async Task AddServicesAsync(UnitOfWork work, ClusterConfiguration configuration, DateTimeOffset now, CancellationToken ct)
    {
        await ServiceStore.AddAsync(
            work, configuration.Services.Select(service => ServiceRecord.New(service.Name, now)), ct);
    }

    /// <summary>Keeps one version and tells the whole cluster.</summary>
    public static async Task StoreAsync(
        UnitOfWork work, ClusterConfiguration configuration, string text, string requestId, DateTimeOffset now, CancellationToken ct)
    {
        await ConfigurationStore.AddAsync(
            work,
            new StoredConfiguration
            {
                Digest = configuration.Digest,
                PublicDigest = configuration.PublicDigest,
                Version = configuration.Version,
                Text = text,
                StoredAt = now.ToUnixTimeMilliseconds(),
                RequestId = requestId,
                Outline = ConfigurationOutline.Of(configuration),
                Summary = ChangeSummary.Of((await ConfigurationStore.NewestAsync(work, ct))?.Text, text),
            },
            ct);
        await PublishAsync(work, configuration.Version, configuration.Digest, text);
    }

    /// <summary>Tells quorum and the nodes of a version that is stored here.</summary>
    public static async Task PublishAsync(UnitOfWork work, int version, string digest, string text) =>
        await work.Outbox.PublishAsync(
            new ConfigurationPublished { Version = version, Digest = digest, Text = text, DatabaseCreatedAt = await DatabaseOrigin.ReadAsync(work) }, CommandIntake.Cluster);

    /// <summary>Why a newer configuration must not come into force, whoever brings it; null when it may.</summary>
    /// <param name="work">The transaction in which it would; nobody else puts one into force meanwhile.</param>
    /// <param name="current">The one in force.</param>
    /// <param name="read">The newer one as it was read.</param>
    /// <param name="ct">Ends it.</param>
    public static async Task<string?> ObjectionAsync(UnitOfWork work, ClusterConfiguration current, ConfigurationResult read, CancellationToken ct) =>
        read.Configuration is not { } offered ? "the file defines no cluster"
        : read.Problems.FirstOrDefault(problem => problem.Severity == ConfigSeverity.Error) is { } error ? $"it has errors, the first in {TextOf(error)}"
        : UnusableName.NewIn(offered, current).FirstOrDefault() is { } name ? $"line {name.Line}: {name.Text}"
        : await ObjectionAsync(work, current, offered, ct);

    private async Task<(ResultCode Result, ImmutableArray<string> Reasons, NewVersion? Next)> DecideAsync(
        UnitOfWork work, ApplyConfiguration command, EditReview? review, CancellationToken ct)
    {
        StoredConfiguration? newest = await ConfigurationStore.NewestAsync(work, ct);
        ClusterConfiguration current = newest?.Digest == holder.Current.Digest ? holder.Current : newest?.Read() ?? holder.Current;
        if (command.IfVersion is { } expected && expected != current.Version)
        {
            return (ResultCode.Again, [$"concurrent change: version {current.Version} is active, not {expected}"], null);
        }
        string text = await NumberedAsync(work, command, current, ct);
        ConfigurationResult read = UnusableName.RefuseNew(ClusterConfigurationReader.Read(text, ResourceTypeCatalog.BuiltIn), current);
        if (read.Configuration is not { } offered || read.Problems.Any(problem => problem.Severity == ConfigSeverity.Error))
        {
            return (ResultCode.Invalid, [
                "the configuration has errors and was not applied; check it with quorate validate FILE", .. FindingsOf(read)], null);
        }
        string[] nodeFindings = [.. Bounded([.. (review?.NodeFindings ?? []).Select(TextOf)], ReasonsMax)];
        if (command.Strict == true && read.Diagnostics.Concat(review?.NodeFindings ?? []).Any(EditFindings.RefusesStrictly))
        {
            return (ResultCode.Invalid, [EditFindings.StrictRefusal, .. nodeFindings, .. FindingsOf(read)], null);
        }
        if (Unchanged(command, new NewVersion(offered, text), new NewVersion(current, newest?.Text ?? "")) is { } unchanged)
        {
            return (ResultCode.Success, unchanged, null);
        }
        if (ConflictOf(command.BaseVersion, current) is { } conflict)
        {
            return (ResultCode.Again, [conflict], null);
        }
        if (await ObjectionAsync(work, current, offered, ct) is { } objection)
        {
            return (ResultCode.Invalid, [objection], null);
        }
        if (review?.View.ForceReason is { } doubt)
        {
            string refusal = $"{doubt}; correct it, or use --force (isForced in the API)";
            return (ResultCode.Invalid, [refusal, .. nodeFindings, .. FindingsOf(read)], null);
        }
        string outcome = ApplyOutcome.Replaced(offered.Version, current.Version, command.DryRun == true);
        SimulationView? future =
            review is { View.IsUnchanged: false } && review.BaseDigest == current.Digest ? review.View.Simulation : null;
        IEnumerable<string> changes = future?.Changes ?? ChangesOf(current, offered, outcomes: null);
        changes = options.TtlMilliseconds is { } setting && offered.Quorum.Token != current.Quorum.Token
            ? changes.Prepend($"{ChangeReport.LeaseTimeStays} {setting} ms until Quorate__TtlMilliseconds is removed from the replicas")
            : changes;
        return (ResultCode.Success, [.. Bounded([outcome, .. changes], ReasonsMax), .. nodeFindings, .. FindingsOf(read)],
            new NewVersion(offered, text));
    }

    /// <summary>The reasons of a command that needs no new version; otherwise null. A raised version number always makes one.</summary>
    private static ImmutableArray<string>? Unchanged(ApplyConfiguration command, NewVersion offered, NewVersion active)
    {
        string outcome = ApplyOutcome.Kept(active.Configuration.Version);
        bool contentDecides = command.AutoVersion == true || offered.Configuration.Version <= active.Configuration.Version;
        if (offered.Configuration.Digest == active.Configuration.Digest
            || ((contentDecides || command.BaseVersion is not null) && ConfigurationVersion.IsOnlyDifference(offered.Text, active.Text)))
        {
            return [outcome];
        }
        // An edit may be meant to change a comment.
        return contentDecides && command.BaseVersion is null && ConfigurationVersion.HaveSameContent(offered.Text, active.Text)
            ? [outcome, "the file differs only in comments or layout, and was not stored"]
            : null;
    }

    /// <summary>The refusal of an edit whose base version is not active; otherwise null.</summary>
    public static string? ConflictOf(int? baseVersion, ClusterConfiguration current) =>
        baseVersion is null || baseVersion == current.Version ? null
            : $"concurrent change: this edit is based on version {baseVersion}, but version {current.Version} is active; repeat the edit";

    /// <summary>What lies between two configurations, a sentence each.</summary>
    public static IEnumerable<string> ChangesOf(
        ClusterConfiguration current, ClusterConfiguration offered, IReadOnlyList<SimulatedServiceView>? outcomes) =>
        ChangeReport.Headings(ConfigurationDelta.Between(current, offered), outcomes);

    private static async Task<string?> ObjectionAsync(UnitOfWork work, ClusterConfiguration current, ClusterConfiguration offered, CancellationToken ct)
    {
        if (offered.Nodes.IsEmpty)
        {
            // Quorum would not take it, and go on by the one before.
            return "no clusternode is defined; a cluster without nodes cannot run services";
        }
        if (offered.ClusterName != current.ClusterName)
        {
            return $"the file is for cluster '{offered.ClusterName}', not '{current.ClusterName}'; a cluster cannot be renamed";
        }
        if (offered.Version <= current.Version)
        {
            return $"config_version {offered.Version} must be greater than the active version {current.Version}";
        }
        MembershipChanged? membership = await MembershipStore.NewestAsync(work, ct);
        (int votes, int needed, _) = VoteCount.Of(offered, membership?.Nodes ?? []);
        if (membership is { IsQuorate: true } && votes < needed)
        {
            return $"the nodes that are online would have {votes} of {needed} votes needed, so all services would stop; "
                + "add nodes with votes=\"0\" first, start them, and give them votes with a later version";
        }
        foreach (NodeName gone in current.Nodes.Select(node => node.Name).Where(node => offered.FindNode(node) is null))
        {
            if (membership?.Nodes.FirstOrDefault(node => node.Name == gone) is { State: NodeState.Online or NodeState.Lost } member)
            {
                string state = member.State.ToString().ToLowerInvariant();
                return $"cannot remove {gone} while it is {state}: "
                    + (member.State == NodeState.Online ? "stop its executor first, which hands over its services" : "it has to be fenced first");
            }
            if (await ServiceStore.SelectAsync(work, ServiceStore.IsOnNode, new { node = gone.Value }, static _ => { }, ct)
                is [var holding, ..])
            {
                return $"cannot remove {gone} while {holding.Record.Name} may still run there: see quorate status";
            }
        }
        return offered.Services.All(service => service.MissingResources.IsEmpty) ? null
            : (await ServiceStore.ReadAllAsync(work, static _ => { }, ct))
                .Select(stored => IncompleteServices.ObjectionTo(offered, current, stored.Record)).OfType<string>().FirstOrDefault();
    }

    /// <summary>A finding of the reader, with its line.</summary>
    public static string TextOf(ConfigProblem problem) =>
        $"line {problem.Line}: {problem.Severity.ToString().ToLowerInvariant()} {problem.Code}: {problem.PublicText}";

    private static ImmutableArray<string> FindingsOf(ConfigurationResult read) =>
        Bounded([.. read.Diagnostics.Select(TextOf)], FindingsMax);

    private static ImmutableArray<string> Bounded(ImmutableArray<string> lines, int most) =>
        lines.Length <= most ? lines : [.. lines.Take(most - 1), $"and {lines.Length - most + 1} more"];

    private sealed record NewVersion(ClusterConfiguration Configuration, string Text);
}
