using System.Data.Common;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Attributes;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Evaluation;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Attributes;

/// <summary>Stores changes of attributes, and sends the result to the nodes.</summary>
/// <remarks>Nothing here is retried: each inventory repeats the node's writes and names the snapshot that the node has.</remarks>
internal sealed class AttributeHub(
    ISchedulerStore store, ConfigurationHolder configuration, IBusSender bus, EvaluationSignals signals, TimeProvider time,
    ILogger<AttributeHub> logger)
{
    private readonly OutageLog _outage = new(logger, "Storing attributes", time);

    public async Task ReceiveAsync(AttributesReported message, CancellationToken ct)
    {
        AttributeReport report = message.Report;
        if (!configuration.Current.UsesAttributes && report.Writes.Count == 0)
        {
            return;
        }

        try
        {
            Outcome outcome = await ChangeAsync(
                (table, membership) => table.Take(message.Node, message.Incarnation, report.Writes, membership), ct);
            if (!outcome.IsChanged && outcome.Membership.OnlineIncarnation(message.Node) == message.Incarnation
                && (report.Version, report.Generation) != (outcome.Table.Version, outcome.Membership.Generation))
            {
                await SendAsync(outcome, message.Node, ct);
            }

            _outage.Succeeded();
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException)
        {
            _outage.Failed(failure).AttributesNotStored(message.Node.Value, failure.Message);
        }
    }

    /// <summary>Lets the nodes notify their agents of a fenced instance now, and not after their next inventory.</summary>
    public async Task AnnounceMembershipAsync(CancellationToken ct)
    {
        if (configuration.Current.UsesAttributes)
        {
            await SendToAllAsync(await ChangeAsync(static (table, _) => table, ct), ct);
        }
    }

    /// <summary>Applies a pure change in one transaction. A change that returns its argument takes no lock.</summary>
    public async Task<Outcome> ChangeAsync(Func<AttributeTable, MembershipView, AttributeTable> change, CancellationToken ct)
    {
        Outcome outcome = await store.RunAsync(work => StoreAsync(work, change), ct);
        await (outcome.IsChanged ? SendToAllAsync(outcome, ct) : Task.CompletedTask);
        return outcome;
    }

    private async Task<Outcome> StoreAsync(ISchedulerTransaction work, Func<AttributeTable, MembershipView, AttributeTable> change)
    {
        AttributeTable before = await work.ReadAttributesAsync(locks: false);
        MembershipView membership = await work.ReadMembershipAsync();
        if (ReferenceEquals(change(before, membership), before))
        {
            return new(before, membership, IsChanged: false);
        }

        // Read again under the lock, so that a later version never comes with an older membership.
        before = await work.ReadAttributesAsync(locks: true);
        membership = await work.ReadMembershipAsync();
        AttributeTable after = change(before, membership);
        await work.WriteAttributesAsync(after);
        if (!after.PlacesLike(before, configuration.Current))
        {
            work.OnCommitted(signals.NeedSweep);
        }

        return new(after, membership, IsChanged: true);
    }

    private Task SendToAllAsync(Outcome outcome, CancellationToken ct) => Task.WhenAll(outcome.Membership.Nodes
        .Where(node => outcome.Table.ValueOf(node.Name, AttributeNames.Sequence, outcome.Membership) is not null)
        .Select(node => SendAsync(outcome, node.Name, ct)));

    private Task SendAsync(Outcome outcome, NodeName node, CancellationToken ct) =>
        outcome.Membership.OnlineIncarnation(node) is not { } incarnation ? Task.CompletedTask : bus.AskAsync(
            Carriers.Wrap(new AttributesChanged { Snapshot = outcome.Table.Snapshot(outcome.Membership) }),
            QueueNames.ToExecutor(node, incarnation), ct);

    public sealed record Outcome(AttributeTable Table, MembershipView Membership, bool IsChanged);
}
