using System.Globalization;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Orders;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Position;

/// <summary>Accepts a database that lost committed data, at an operator's request (rule S14).</summary>
internal sealed class AcceptArbiterConsumer(
    IQuorumStore store, OrderKeeper orders, ReplicaView view, ActiveConfiguration configuration, ReplicaTiming timing, TimeProvider time,
    FailsafeReporter failsafe, ILoggerFactory logs)
    : OrderConsumer<AcceptArbiter>(store, logs.CreateLogger("Quorate.Quorum.Service.Arbiter.AcceptArbiterConsumer"))
{
    private const string OrderingKey = "arbiter";

    protected override Task CarryOutAsync(AcceptArbiter message, IQuorumTransaction work) =>
        orders.CarryOutAsync(work, message, OrderingKey, async (leases, stored) =>
        {
            ArbiterSight highest = view.Highest;
            ArbiterAcceptanceDecision decision = ArbiterAcceptance.Decide(
                message, stored, highest, [.. await leases.ReadCurrentAsync()], view.DistrustedFor, configuration.Current, timing.Longest);
            decision = ArbiterAcceptance.AwaitReports(decision, failsafe.Missing);
            // The row was read under its lock and cannot have changed since.
            if (decision.NewEra is { } era && await leases.AcceptAsync(stored.Era, era))
            {
                await leases.NoteArbiterAsync(
                    "accepted", ArbiterSight.Of(stored), highest, $"request {message.RequestId}: {decision.Reason}", time.GetUtcNow());
                await RaiseAsync(work, era.ToString(CultureInfo.InvariantCulture));
            }

            Logger.ArbiterAcceptanceOrdered(message.RequestId, decision.Result.ToString(), decision.Reason);
            return (decision.Result, decision.Reason);
        });

    private async Task RaiseAsync(IQuorumTransaction work, string era)
    {
        await work.RaiseAsync(CatalogueMessage.ArbiterAccepted, node: null, era);
        work.OnCommitted(() =>
        {
            Logger.ArbiterAccepted(era);
            view.Kick();
        });
    }
}
