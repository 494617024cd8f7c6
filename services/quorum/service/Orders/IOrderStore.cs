using Quorate.Contracts.V1;

namespace Quorate.Quorum.Service.Orders;

/// <inheritdoc cref="OrderStore"/>
internal interface IOrderStore
{
    Task<KnownOrder?> FindAsync(string requestId);
    Task AddAsync(CommandAnswered answer, string content, DateTimeOffset now);
    Task KeepAsync(string requestId, DateTimeOffset now);
}
