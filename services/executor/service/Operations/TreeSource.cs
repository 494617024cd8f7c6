using Quorate.Contracts;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Trees;
using Quorate.Executor.Service.Bus;
using Quorate.Executor.Service.Configuration;
using Quorate.Executor.Service.Fencing;
using Quorate.Model.Configuration;
using Quorate.Model.Deltas;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>Finds the tree an order names, in the configuration it names (rule S10).</summary>
internal sealed class TreeSource(IConfigurationCache configurations, IExecutorBus bus, MessageRaiser messages, Unfencing unfencing)
{
    /// <summary>The tree of a service in the version the order names.</summary>
    public async Task<TreeLookup> FindAsync(OperateService order, CancellationToken cancellation)
    {
        RequestConfiguration request = new() { Digest = order.ConfigurationDigest, Node = order.Node, Incarnation = order.Incarnation };
        if (await configurations.GetAsync(order.ConfigurationDigest, () => bus.Publish(request), cancellation) is not { } result)
        {
            messages.Raise(CatalogueMessage.ConfigurationUnreachable, order.Service);
            return new TreeLookup(null,
                $"configuration version {order.ConfigurationVersion} ({Short(order)}) is not on this node and no scheduler sent it: "
                + "check the schedulers and the broker");
        }

        if (result.Configuration is not { } configuration)
        {
            messages.Raise(CatalogueMessage.ServicesNotLoaded, order.Service);
            return new TreeLookup(null, $"configuration version {order.ConfigurationVersion} ({Short(order)}) cannot be read: {result.Problems.FirstOrDefault()?.Text}");
        }

        if (configuration.FindService(order.Service) is not { } service)
        {
            TellNoTree(order);
            return new TreeLookup(null, $"configuration version {order.ConfigurationVersion} has no service {order.Service}");
        }

        if (order.Action is NodeAction.Start or NodeAction.Receive && await unfencing.WaitAsync(configuration, cancellation) is { } refusal)
        {
            return new TreeLookup(null, refusal);
        }

        if (FirstNotRunnable(service.Tree) is not { } node)
        {
            return new TreeLookup(service.Tree, "");
        }

        TellNoTree(order);
        return new TreeLookup(null,
            $"{node.Label} (line {node.Line}) names no agent that this version can run; use an ocf resource with agent=\"provider:Type\"",
            node.Label);
    }

    /// <summary>Only what is to run needs the tree of a configuration: whatever runs is stopped and probed by the tree it was started with (rule S10).</summary>
    private void TellNoTree(OperateService order)
    {
        if (order.Action is NodeAction.Start or NodeAction.Receive or NodeAction.Condstart)
        {
            messages.Raise(CatalogueMessage.ResourceTreeNotBuilt, order.Service);
        }
    }

    /// <summary>What lies between a service's tree as it runs here and the one an order names.</summary>
    public async Task<ChangeLookup> FindChangeAsync(
        OperateService order, LocalTree local, IReadOnlyCollection<string> leftStopped, CancellationToken cancellation)
    {
        if (local.Tree is not { } running)
        {
            return new ChangeLookup(null, null, "the journal does not record which resources of the service are running");
        }

        TreeLookup present = await FindAsync(order, cancellation);
        if (present.Tree is not { } tree)
        {
            return new ChangeLookup(null, null, present.Problem);
        }

        TreeLookup before = await FindAsync(order with { ConfigurationDigest = local.ConfigurationDigest, ConfigurationVersion = local.ConfigurationVersion }, cancellation);
        if (before.Tree is null)
        {
            return new ChangeLookup(null, null, before.Problem);
        }

        if (configurations.Find(local.ConfigurationDigest)?.Configuration is not { } old || configurations.Find(order.ConfigurationDigest)?.Configuration is not { } wanted)
        {
            return new ChangeLookup(null, null, "the cached configuration is no longer available and will be fetched again");
        }

        TreeDelta plan = ChangePlan.Of(ConfigurationDelta.Between(old, wanted), running, tree, leftStopped);
        return new ChangeLookup(plan, tree, "") { Additions = new Additions(before.Tree, tree, plan, leftStopped) };
    }

    /// <summary>The resources that a running tree lacks because the release that started it did not know their types.</summary>
    /// <returns>Their labels, comma-separated; null for none.</returns>
    public string? NotStarted(ServiceName service, string digest, ResourceNode running)
    {
        ResourceNode configured = configurations.Find(digest)?.Configuration?.FindService(service)?.Tree ?? running;
        string[] labels = [.. Labels(configured).Except(Labels(running))];
        return labels.Length == 0 ? null : string.Join(", ", labels);

        static IEnumerable<string> Labels(ResourceNode tree) => ResourceOrder.Start(tree).Select(node => node.Label);
    }

    /// <summary>How often due checks are looked for under a configuration.</summary>
    public TimeSpan PollIntervalOf(string digest)
    {
        TimeSpan interval = configurations.Find(digest)?.Configuration?.ResourceManager.StatusPollInterval ?? StatusPoll.Default;
        return interval < StatusPoll.Least ? StatusPoll.Least : interval;
    }

    private static ResourceNode? FirstNotRunnable(ResourceNode node) =>
        AgentCall.For(node) is null ? node : node.Children.Select(FirstNotRunnable).OfType<ResourceNode>().FirstOrDefault();

    private static string Short(OperateService order) => order.ConfigurationDigest.Length > 12 ? order.ConfigurationDigest[..12] : order.ConfigurationDigest;
}
