using System.Data.Common;
using Quorate.Hosting.Database;
using Quorate.Hosting.Logging;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Says in words that the database is away, where a caller would otherwise get an empty 500.</summary>
internal sealed class Outages(ILogger<Outages> logger) : IEndpointFilter
{
    private const int ReadAttemptsMax = 4;

    private static readonly TimeSpan ReadPause = TimeSpan.FromMilliseconds(300);

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        try
        {
            return HttpMethods.IsGet(context.HttpContext.Request.Method) ? await ReadAsync(context, next) : await next(context);
        }
        catch (Exception failure) when (failure is DbException or TimeoutException or DatabaseForgetsException)
        {
            OutageLog.UnlessReported(logger, failure).RequestWithoutDatabase(context.HttpContext.Request.Path, failure.Message);
            return ApiInput.Unavailable("the database does not answer",
                $"{failure.Message}. See `quorate status`. "
                    + "Try again in a moment; a command sent again with the same requestId is executed only once");
        }
    }

    /// <summary>A switchover ends all sessions. Once that has been noticed, a new session waits for the next primary.</summary>
    private static async ValueTask<object?> ReadAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await next(context);
            }
            catch (DbException failure)
                when (attempt < ReadAttemptsMax && DatabaseOutage.IsShutdown(failure) && !context.HttpContext.Response.HasStarted)
            {
                await Task.Delay(ReadPause, context.HttpContext.RequestAborted);
            }
        }
    }
}
