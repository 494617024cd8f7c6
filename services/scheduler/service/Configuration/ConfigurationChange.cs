using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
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
    ILogger<ConfigurationChange> logger)
{
    /// <summary>The command, as the history calls it.</summary>
    public const string Command = "apply-configuration";

    /// <summary>The longest file, in characters.</summary>
    public const int TextLengthMax = 4 * 1024 * 1024;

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
        command = command with { Text = Numbered(command.Text, command.BaseVersion) };
        ConfigurationResult read = ClusterConfigurationReader.Read(command.Text, ResourceTypeCatalog.BuiltIn);
        OperationRow wanted = new()
        {
            RequestId = command.RequestId,
            Operation = Guid.NewGuid().ToString("N"),
            Command = Command,
            Author = author.Of(work),
            State = OperationRow.Accepted,
            RequestedAt = now.ToUnixTimeMilliseconds(),
        };
        OperationRow stored = await OperationStore.AddAsync(work, wanted, ct);
        if (stored.Operation != wanted.Operation)
        {
            return (stored, IsRepeated: true);
        }
        (ResultCode result, ImmutableArray<string> reasons) = await DecideAsync(work, read, command, review, now, ct);
        logger.ConfigurationApplied(command.RequestId, result, reasons[0]);
        bool isRefused = result != ResultCode.Success;
        await writer.AnswerConfigurationAsync(
            work, new Effect.Answer(command.RequestId, result, null, reasons) { IsRefused = isRefused }, ct);
        return (await OperationStore.ReadAsync(work.Connection, command.RequestId, ct) ?? stored, IsRepeated: false);
    }

    /// <summary>The text as it would be stored. An edit gets the version after its base.</summary>
    public static string Numbered(string text, int? baseVersion) => baseVersion is { } edited
        ? ConfigurationVersion.Set(ConfigurationText.Normalize(text), edited + 1L)
        : ConfigurationText.Normalize(text);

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
                Version = configuration.Version,
                Text = text,
                StoredAt = now.ToUnixTimeMilliseconds(),
                RequestId = requestId,
                Outline = ConfigurationOutline.Of(configuration),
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
        : await ObjectionAsync(work, current, offered, ct);

    private async Task<(ResultCode Result, ImmutableArray<string> Reasons)> DecideAsync(
        UnitOfWork work, ConfigurationResult read, ApplyConfiguration command, EditReview? review, DateTimeOffset now, CancellationToken ct)
    {
        if (read.Configuration is not { } offered || read.Problems.Any(problem => problem.Severity == ConfigSeverity.Error))
        {
            return (ResultCode.Invalid, [
                "the configuration has errors and was not applied; check it with quorate validate FILE", .. FindingsOf(read)]);
        }
        StoredConfiguration? newest = await ConfigurationStore.NewestAsync(work, ct);
        ClusterConfiguration current = newest?.Digest == holder.Current.Digest ? holder.Current : newest?.Read() ?? holder.Current;
        if (offered.Digest == current.Digest
            || (command.BaseVersion is not null && ConfigurationVersion.IsOnlyDifference(command.Text, newest?.Text ?? "")))
        {
            return (ResultCode.Success, [$"version {current.Version} is already active"]);
        }
        if (ConflictOf(command.BaseVersion, current) is { } conflict)
        {
            return (ResultCode.Again, [conflict]);
        }
        if (await ObjectionAsync(work, current, offered, ct) is { } objection)
        {
            return (ResultCode.Invalid, [objection]);
        }
        string[] nodeFindings = [.. Bounded([.. (review?.NodeFindings ?? []).Select(TextOf)], ReasonsMax)];
        if (review?.View.ForceReason is { } doubt)
        {
            return (ResultCode.Invalid, [$"{doubt}; correct it, or use --force (isForced in the API)", .. nodeFindings]);
        }
        await StoreAsync(work, offered, command.Text, command.RequestId, now, ct);
        await AddServicesAsync(work, offered, now, ct);
        work.OnCommitted(() =>
        {
            holder.Replace(offered);
            signals.NeedSweep();
        });
        string applied = $"version {offered.Version} is active, replacing version {current.Version}";
        SimulationView? future =
            review is { View.IsUnchanged: false } && review.BaseDigest == current.Digest ? review.View.Simulation : null;
        IEnumerable<string> changes = future?.Changes ?? ChangesOf(current, offered, outcomes: null);
        return (ResultCode.Success, [.. Bounded([applied, .. changes], ReasonsMax), .. nodeFindings, .. FindingsOf(read)]);
    }

    /// <summary>The refusal of an edit whose base version is not active; otherwise null.</summary>
    public static string? ConflictOf(int? baseVersion, ClusterConfiguration current) =>
        baseVersion is null || baseVersion == current.Version ? null
            : $"concurrent change: this edit is based on version {baseVersion}, but version {current.Version} is active; repeat the edit";

    /// <summary>What lies between two configurations, a sentence each.</summary>
    public static IEnumerable<string> ChangesOf(
        ClusterConfiguration current, ClusterConfiguration offered, IReadOnlyList<SimulatedServiceView>? outcomes) =>
        ChangeReport.Headings(ConfigurationDelta.Between(current, offered), outcomes).Concat(LaterOf(current, offered));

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
        (int votes, int needed, _) = VoteCount.Of(offered, membership?.Nodes ?? [], VoteCount.UsesTieBreaker(current, membership));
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
            if ((await ServiceStore.OnNodeAsync(work.Connection, work.Transaction, gone, static _ => { }, ct)) is [var holding, ..])
            {
                return $"cannot remove {gone} while {holding.Record.Name} may still run there: see quorate status";
            }
        }
        return offered.Services.All(service => service.MissingResources.IsEmpty) ? null
            : (await ServiceStore.ReadAllAsync(work.Connection, work.Transaction, static _ => { }, ct))
                .Select(stored => IncompleteServices.ObjectionTo(offered, current, stored.Record)).OfType<string>().FirstOrDefault();
    }

    /// <summary>What does not count at once.</summary>
    private static IEnumerable<string> LaterOf(ClusterConfiguration current, ClusterConfiguration offered) =>
        current.Quorum.Token == offered.Quorum.Token ? []
            : ["totem/@token: the lease time is read from the local file at startup. Update the file of each quorum replica and scheduler, "
                + "restart them one at a time, then restart the nodes"];

    /// <summary>A finding of the reader, with its line.</summary>
    public static string TextOf(ConfigProblem problem) =>
        $"line {problem.Line}: {problem.Severity.ToString().ToLowerInvariant()} {problem.Code}: {problem.PublicText}";

    private static ImmutableArray<string> FindingsOf(ConfigurationResult read) =>
        Bounded([.. read.Diagnostics.Select(TextOf)], FindingsMax);

    private static ImmutableArray<string> Bounded(ImmutableArray<string> lines, int most) =>
        lines.Length <= most ? lines : [.. lines.Take(most - 1), $"and {lines.Length - most + 1} more"];
}
