using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;

namespace Quorate.Scheduler.Dashboard;

/// <summary>Calls the public API with the viewer's token. Requests pass the scheduler's HTTP pipeline, but no socket.</summary>
public sealed class ApiClient(HttpContext viewer, RequestDelegate pipeline)
{
    /// <summary>Reads a percent-encoded path below <c>/api/</c>.</summary>
    internal Task<T> GetAsync<T>(string path) => SendAsync<T>(HttpMethods.Get, path, Stream.Null);

    /// <summary>Posts the body of the viewer's request, and returns that body with the response.</summary>
    internal async Task<(TRequest Request, TResponse Response)> ForwardAsync<TRequest, TResponse>(string path)
    {
        // The body holds secrets and must not be buffered on disk. The server limits its length.
        viewer.Request.EnableBuffering(bufferThreshold: int.MaxValue);
        TResponse response = await SendAsync<TResponse>(HttpMethods.Post, path, viewer.Request.Body);
        return (await ReadAsync<TRequest>(viewer.Request.Body), response);
    }

    /// <summary>Posts a value as JSON to a route that changes nothing.</summary>
    internal async Task<T> PostAsync<T>(string path, object body)
    {
        using MemoryStream json = new(JsonSerializer.SerializeToUtf8Bytes(body, JsonSerializerOptions.Web));
        return await SendAsync<T>(HttpMethods.Post, path, json);
    }

    /// <summary>Reads the body of the viewer's request.</summary>
    internal async Task<T> ReadRequestAsync<T>()
    {
        try
        {
            return await JsonSerializer.DeserializeAsync<T>(viewer.Request.Body, JsonSerializerOptions.Web, viewer.RequestAborted)
                ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new ApiException(StatusCodes.Status400BadRequest, "The request does not hold the form's fields as JSON.");
        }
    }

    private async Task<T> SendAsync<T>(string method, string path, Stream body)
    {
        if (path.Contains("%00", StringComparison.Ordinal))
        {
            throw new ApiException(StatusCodes.Status400BadRequest, "A name cannot contain a NUL character.");
        }
        await using AsyncServiceScope scope = viewer.RequestServices.CreateAsyncScope();
        using MemoryStream response = new();
        string target = $"/api/{path}";
        string route = target.Split('?')[0];
        DefaultHttpContext call = new()
        {
            RequestServices = scope.ServiceProvider,
            RequestAborted = viewer.RequestAborted,
            Connection = { LocalIpAddress = viewer.Connection.LocalIpAddress, RemoteIpAddress = viewer.Connection.RemoteIpAddress },
            Request =
            {
                Method = method,
                Scheme = viewer.Request.Scheme,
                Host = viewer.Request.Host,
                Path = PathString.FromUriComponent(route),
                QueryString = new QueryString(target[route.Length..]),
                Headers = { Authorization = viewer.Request.Headers.Authorization, Origin = viewer.Request.Headers.Origin },
                ContentType = "application/json",
                Body = body,
            },
            Response = { Body = response },
        };
        call.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = target;
        await pipeline(call);
        await call.Response.BodyWriter.FlushAsync(viewer.RequestAborted);
        int status = call.Response.StatusCode;
        return status == StatusCodes.Status200OK
            ? await ReadAsync<T>(response)
            : throw new ApiException(status, (await ReadAsync<ProblemDetails>(response)).Detail ?? $"{route} returned {status}.");
    }

    private async Task<T> ReadAsync<T>(Stream json)
    {
        json.Position = 0;
        return await JsonSerializer.DeserializeAsync<T>(json, JsonSerializerOptions.Web, viewer.RequestAborted)
            ?? throw new ApiException(StatusCodes.Status502BadGateway, "The API returned an empty document.");
    }
}
