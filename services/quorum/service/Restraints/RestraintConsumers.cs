using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Quorum.Core.Restraints;
using Quorate.Quorum.Service.Configuration;
using Quorate.Quorum.Service.Orders;
using Quorate.Quorum.Service.Store;

namespace Quorate.Quorum.Service.Restraints;

/// <summary>Locks the cluster.</summary>
internal sealed class LockServicesConsumer(IQuorumStore store, RestraintKeeper keeper, ILogger<LockServicesConsumer> logger)
    : OrderConsumer<LockServices>(store, logger)
{
    protected override Task CarryOutAsync(LockServices message, IQuorumTransaction work) =>
        keeper.ApplyAsync(work, message, static state => Restraint.Lock(state, isOn: true));
}

/// <summary>Unlocks the cluster.</summary>
internal sealed class UnlockServicesConsumer(IQuorumStore store, RestraintKeeper keeper, ILogger<UnlockServicesConsumer> logger)
    : OrderConsumer<UnlockServices>(store, logger)
{
    protected override Task CarryOutAsync(UnlockServices message, IQuorumTransaction work) =>
        keeper.ApplyAsync(work, message, static state => Restraint.Lock(state, isOn: false));
}

/// <summary>Takes a node out of use. A scheduler examines a program's command first, and repeats it unless it refuses it.</summary>
internal sealed class DrainNodeConsumer(
    IQuorumStore store, RestraintKeeper keeper, ActiveConfiguration configuration, ILogger<DrainNodeConsumer> logger)
    : OrderConsumer<DrainNode>(store, logger)
{
    protected override async Task<bool> IsLeftToSchedulerAsync(DrainNode message, Delivery delivery, IQuorumTransaction work) =>
        delivery is { IsFromProgram: true, IsExpired: false } && message.IsForced != true
        && configuration.Current.FindNode(message.Node) is not null && await work.Orders.FindAsync(message.RequestId) is null;

    protected override Task CarryOutAsync(DrainNode message, IQuorumTransaction work)
    {
        DrainRequest request = new(message.Node, message.RequestId, message.AllowsRestart == true);
        return keeper.ApplyAsync(work, message, state => Restraint.Drain(state, configuration.Current, request));
    }
}

/// <summary>Puts a node into use again.</summary>
internal sealed class UndrainNodeConsumer(
    IQuorumStore store, RestraintKeeper keeper, ActiveConfiguration configuration, ILogger<UndrainNodeConsumer> logger)
    : OrderConsumer<UndrainNode>(store, logger)
{
    protected override Task CarryOutAsync(UndrainNode message, IQuorumTransaction work) =>
        keeper.ApplyAsync(work, message, state => Restraint.Drain(state, configuration.Current, message.Node, isOn: false));
}
