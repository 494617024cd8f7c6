using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Hosting.Outbox;
using Quorate.Quorum.Service;
using Quorate.Quorum.Service.Store;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Leasing;

/// <summary>One quorum replica's access to the simulated database.</summary>
internal sealed class QuorumStore(SimulatedCluster cluster, Life life, ReplicaView view, bool isOldVersion) : IQuorumStore
{
    private readonly World _world = cluster.World;
    private readonly ImmutableArray<NodeName> _nodes = [.. cluster.Configuration.Nodes.Select(node => node.Name)];

    public required StoreMutations Mutations { get; init; }

    public IQuorumStore Reserve(int connectionsMax, TimeSpan timeout) => this;

    public Task<IQuorumConnection> OpenAsync(CancellationToken cancellationToken) => Task.FromResult<IQuorumConnection>(Open(false));

    public Task<IQuorumConnection> BeginAsync(CancellationToken cancellationToken) => Task.FromResult<IQuorumConnection>(Open(true));

    public async Task<T> RunAsync<T>(Func<IQuorumTransaction, Task<T>> body, CancellationToken cancellationToken)
    {
        await using QuorumSession work = Open(beginsTransaction: true, findsByName: _world.Breaks(Mutation.FencedByName));
        T result = await body(work);
        await work.CommitAsync(cancellationToken);
        return result;
    }

    /// <summary>Runs the transaction of a consumer. There is no inbox, so request IDs alone protect against copies.</summary>
    public async Task ConsumeAsync(Func<IQuorumTransaction, Task> body)
    {
        await using QuorumSession work = Open(beginsTransaction: true, _world.Breaks(Mutation.AcknowledgedByName), isCommand: true);
        await body(work);
        await work.CommitAsync(CancellationToken.None);
    }

    public IQuorumTransaction Join(UnitOfWork work) => throw new NotSupportedException();

    private QuorumSession Open(bool beginsTransaction, bool findsByName = false, bool isCommand = false)
    {
        Session session = new(cluster.Store, life, beginsTransaction);
        LeaseTable leases = new(_world, session, _nodes)
        {
            IsOldVersion = isOldVersion,
            FindsByName = findsByName,
            SequenceMin = _world.Breaks(Mutation.ArbiterForgets) ? view.Highest.Sequence : 0,
            Distort = isCommand ? Mutations.ForCommand : static row => row,
        };
        return new QuorumSession(cluster, session, leases, new FenceTable(_world, session, _nodes), Mutations);
    }
}
