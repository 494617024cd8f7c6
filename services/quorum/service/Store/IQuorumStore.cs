using Quorate.Hosting.Outbox;

namespace Quorate.Quorum.Service.Store;

/// <summary>The database of the quorum service. The simulation has a second implementation.</summary>
internal interface IQuorumStore
{
    /// <summary>The same database, through connections that nothing else uses (rule S3).</summary>
    IQuorumStore Reserve(int connectionsMax, TimeSpan timeout);

    /// <summary>Opens a connection on which each statement commits by itself.</summary>
    Task<IQuorumConnection> OpenAsync(CancellationToken cancellationToken);

    /// <summary>Opens a connection and begins a transaction without an outbox.</summary>
    Task<IQuorumConnection> BeginAsync(CancellationToken cancellationToken);

    /// <summary>Runs a transaction that may publish messages, and commits it.</summary>
    Task<T> RunAsync<T>(Func<IQuorumTransaction, Task<T>> body, CancellationToken cancellationToken);

    /// <summary>Joins the transaction of a consumer's inbox.</summary>
    IQuorumTransaction Join(UnitOfWork work);

    Task RunAsync(Func<IQuorumTransaction, Task> body, CancellationToken cancellationToken) => RunAsync(
        async work =>
        {
            await body(work);
            return true;
        },
        cancellationToken);
}
