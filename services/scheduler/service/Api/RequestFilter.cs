using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Bounds the body of a POST route, and adds <c>ignored</c> to its response.</summary>
internal static class RequestFilter
{
    /// <summary>The longest configuration with every character escaped as in JSON, and room for the other fields.</summary>
    private const int ConfigurationBytesMax = (6 * ConfigurationLimits.TextLengthMax) + CommandBytesMax;

    private const int CommandBytesMax = 1024 * 1024;

    /// <summary>A longer body is discarded up to this size, because most clients read no response until they have sent it all.</summary>
    private const long DiscardedBytesMax = 1024L * 1024 * 1024;

    private const int ChunkBytes = 16 * 1024;

    /// <summary>Declares the names that a route uses, also for the API's description.</summary>
    public static RouteHandlerBuilder Uses(this RouteHandlerBuilder route, RequestFields fields) => route
        .AddEndpointFilter((context, next) => InvokeAsync(fields, context, next))
        .ProducesProblem(StatusCodes.Status413PayloadTooLarge)
        .AddOpenApiOperationTransformer((operation, _, _) =>
        {
            IList<IOpenApiParameter> parameters = operation.Parameters ??= [];
            foreach (string name in fields.Query.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Except(parameters.Select(known => known.Name ?? "")).ToList())
            {
                parameters.Add(new OpenApiParameter
                {
                    Name = name,
                    In = ParameterLocation.Query,
                    Description = ApiDescription.OfOption(name),
                    Schema = new OpenApiSchema { Type = JsonSchemaType.String },
                });
            }
            return Task.CompletedTask;
        });

    private static async ValueTask<object?> InvokeAsync(
        RequestFields fields, EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        HttpRequest http = context.HttpContext.Request;
        using MemoryStream body = new();
        int bytesMax = fields.HoldsConfiguration ? ConfigurationBytesMax : CommandBytesMax;
        if (http.HttpContext.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
        {
            limit.MaxRequestBodySize = DiscardedBytesMax;
        }
        if (http.ContentLength > bytesMax || !await TryReadAsync(http, body, bytesMax))
        {
            const string TooLarge = "Request body too large: the limit for a command is 1 MiB";
            await RefuseAsync(http, fields.HoldsConfiguration ? ConfigurationLimits.TooLarge : TooLarge);
            return TypedResults.Empty;
        }
        body.Position = 0;
        string[] ignored = fields.IgnoredIn(http, body);
        if (Array.Find(ignored, name => fields.SafeguardLike(name) is not null) is { } misspelled)
        {
            return TypedResults.Problem(
                $"'{misspelled}' is not an option, and nothing was applied; write {fields.SafeguardLike(misspelled)}",
                statusCode: StatusCodes.Status400BadRequest, title: "misspelled option",
                extensions: new Dictionary<string, object?> { ["ignored"] = ignored });
        }
        body.Position = 0;
        if (ignored.Length > 0 && fields.LacksDryRun(http, body))
        {
            return ApiInput.BadRequest("this route has no dry run, and nothing was changed; GET /api/preview simulates a command");
        }

        body.Position = 0;
        http.Body = body;
        object? result = await next(context);
        return ignored.Length == 0 ? result : WithIgnored(http.HttpContext, result, ignored);
    }

    private static async Task<bool> TryReadAsync(HttpRequest http, MemoryStream body, int bytesMax)
    {
        byte[] chunk = new byte[ChunkBytes];
        for (int read; body.Length <= bytesMax && (read = await http.Body.ReadAsync(chunk, http.HttpContext.RequestAborted)) > 0;)
        {
            await body.WriteAsync(chunk.AsMemory(0, read));
        }
        return body.Length <= bytesMax;
    }

    /// <summary>Responds at once, and then discards the rest of the body.</summary>
    private static async Task RefuseAsync(HttpRequest http, string reason)
    {
        await TypedResults.Problem(reason, statusCode: StatusCodes.Status413PayloadTooLarge, title: "request too large")
            .ExecuteAsync(http.HttpContext);
        await http.HttpContext.Response.CompleteAsync();
        await http.Body.CopyToAsync(Stream.Null, http.HttpContext.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static object? WithIgnored(HttpContext context, object? result, string[] ignored)
    {
        object? inner = result is INestedHttpResult nested ? nested.Result : result;
        if (inner is not (IValueHttpResult { Value: { } value } and IStatusCodeHttpResult { StatusCode: var status })
            || JsonSerializer.SerializeToNode(value, JsonSerializerOptions.Web) is not JsonObject response)
        {
            return result;
        }
        if (inner is Accepted<OperationAccepted> accepted)
        {
            context.Response.Headers.Location = accepted.Location;
        }
        response["ignored"] = JsonSerializer.SerializeToNode(ignored);
        return TypedResults.Json(response, statusCode: status);
    }
}
