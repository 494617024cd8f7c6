using System.Data.Common;
using Microsoft.Extensions.Logging;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Replies;

namespace Quorate.Hosting.Queries;

/// <summary>Gives a query's answer to the one who asked, also when there is none to give: nobody shall wait for nothing.</summary>
internal sealed class QueryAnswering(BusConnection bus, ILogger<QueryAnswering> logger)
{
    private static readonly TimeSpan SendWait = TimeSpan.FromSeconds(2);

    public async Task AnswerAsync<T>(IQueryHandler<T> handler, T query, ReplyAddress asker, CancellationToken cancellationToken)
        where T : class, IQuery
    {
        object answer = await AnswerAsync(handler, query, cancellationToken);
        try
        {
            if (!await bus.ReplyAsync(answer, answer.GetType(), Guid.NewGuid(), asker, SendWait, cancellationToken))
            {
                logger.AskerIsGone(typeof(T).Name, asker.Address);
            }
        }
        catch (Exception failure) when (failure is BusUnavailableException or InvalidOperationException)
        {
            logger.NotSent(answer.GetType().Name, failure.Message);
        }
    }

    /// <summary>A query is not held until the database is back: by then nobody waits for it.</summary>
    private async Task<object> AnswerAsync<T>(IQueryHandler<T> handler, T query, CancellationToken cancellationToken) where T : class, IQuery
    {
        try
        {
            return await handler.AnswerAsync(query, cancellationToken);
        }
        catch (Exception failure) when (failure is DbException or TimeoutException || DatabaseOutage.Is(failure))
        {
            return NoAnswer(ResultCode.Again, $"the database is unavailable: {failure.Message}; retry later");
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            logger.QueryBroke(failure, typeof(T).Name);
            return NoAnswer(ResultCode.Fail, $"the query failed: {failure.Message}. This is a defect; report it with the scheduler logs");
        }
    }

    private static NotFound NoAnswer(ResultCode result, string reason) => new() { Result = result, Code = (int)result, Reason = reason };
}
