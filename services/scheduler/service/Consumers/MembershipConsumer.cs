using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Api;
using Quorate.Scheduler.Service.Attributes;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Events;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Keeps the newest membership and asks for its evaluation.</summary>
/// <remarks>The generation identifies an older or repeated one, which therefore needs no inbox row and writes nothing.</remarks>
internal sealed class MembershipConsumer(
    UnitOfWork unit, EvaluationSignals signals, DatabaseOrigin origin, AttributeHub attributes, TimeProvider time,
    ILogger<MembershipConsumer> logger) : IMessageHandler<MembershipChanged>
{
    public async Task HandleAsync(MembershipChanged message, Delivery delivery, CancellationToken cancellationToken)
    {
        unit.MessageType = nameof(MembershipChanged);
        if (await unit.RunAsync((work, token) => StoreAsync(message, work, token), cancellationToken))
        {
            await attributes.AnnounceMembershipAsync(cancellationToken);
        }
    }

    /// <summary>True if the membership is new.</summary>
    private async Task<bool> StoreAsync(MembershipChanged message, UnitOfWork work, CancellationToken cancellationToken)
    {
        if (!await origin.IsOwnAsync(work, message.DatabaseCreatedAt))
        {
            return false;
        }
        // Read before it is stored: one that no decision can be made from would stop every evaluation, after each restart again.
        _ = MembershipView.From(message);
        MembershipChanged? before = await MembershipStore.NewestAsync(work, cancellationToken);
        if (await IsOfAnotherHistoryAsync(message, before, work, cancellationToken))
        {
            logger.MembershipOfAnotherHistory(message.Generation);
            return false;
        }
        long? behind = await CompareConfigurationAsync(message, work, cancellationToken);
        // Also for a copy that loses a race, which has locked the row.
        work.Wait = before?.Generation >= message.Generation ? work.Wait : CommitWait.AfterRelease;
        if (before?.Generation >= message.Generation || !await MembershipStore.OfferAsync(work, message, cancellationToken))
        {
            return false;
        }
        if (behind is { } own)
        {
            logger.QuorumCountsByAnother(message.ConfigurationVersion, own, message.ConfigurationVersion + 1);
        }
        if (EventText.Of(before, message) is { } text)
        {
            await EventStore.AppendAsync(work, time.GetUtcNow(), "membership", null, null, text, message, cancellationToken);
        }
        string nodes = string.Join(", ", message.Nodes.Select(node => $"{node.Name} {node.State.ToString().ToLowerInvariant()}"));
        logger.MembershipStored(message.Generation, message.IsQuorate ? "quorate" : "not quorate", nodes);
        work.OnVisible(signals.MembershipChanged);
        return true;
    }

    /// <summary>
    /// A forced start or a restore abandons a history of this database, and a replica can still repeat its last membership (rule S14).
    /// Replicas commit a generation before they publish it, so this history has none that is later than the recorded one.
    /// </summary>
    private static async Task<bool> IsOfAnotherHistoryAsync(
        MembershipChanged message, MembershipChanged? stored, UnitOfWork work, CancellationToken cancellationToken)
    {
        if (message.DatabaseCreatedAt == 0 || message.Generation < stored?.Generation)
        {
            return false;
        }

        return message.Generation == stored?.Generation
            ? !message.Nodes.Select(StateOf).SequenceEqual(stored.Nodes.Select(StateOf))
            : message.Generation > await MembershipStore.RecordedGenerationAsync(work, cancellationToken);

        static (NodeName, Incarnation?, NodeState) StateOf(MemberNode node) => (node.Name, node.Incarnation, node.State);
    }

    /// <summary>
    /// Quorum and schedulers must decide by one configuration. Its publication may be lost (a broker that came up empty, a message that was
    /// dropped), so it is told again with each membership until quorum counts by it (rule S13).
    /// </summary>
    /// <returns>The version in force here where quorum's is not older, and another; null as a rule.</returns>
    private static async Task<long?> CompareConfigurationAsync(MembershipChanged message, UnitOfWork work, CancellationToken cancellationToken)
    {
        // A replica of 0.5.0 reports the digest of the text.
        if (message.ConfigurationDigest is not { Length: > 0 } reported
            || await ConfigurationStore.HistoryAsync(work, last: 1, cancellationToken) is not [var newest]
            || reported == newest.PublicDigest || reported == newest.Digest
            || (newest.PublicDigest == StoredConfiguration.UnknownDigest && newest.Version == message.ConfigurationVersion)
            || await ConfigurationStore.FindAsync(work, newest.Digest, cancellationToken) is not { } stored)
        {
            return null;
        }
        if (stored.Version > message.ConfigurationVersion)
        {
            await ConfigurationChange.PublishAsync(work, (int)stored.Version, stored.Digest, stored.Text);
            return null;
        }
        return stored.Version;
    }
}
