using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Quorate.Contracts;

namespace Quorate.Client.Http;

/// <summary>Interprets the status and body of a response.</summary>
internal static class ApiResponse
{
    private const int ExcerptCharactersMax = 300;

    /// <exception cref="QuorateException">The body is not a <typeparamref name="T"/>.</exception>
    public static T Read<T>(string body, JsonTypeInfo<T> shape, HttpResponseMessage response)
    {
        try
        {
            return JsonSerializer.Deserialize(body, shape) ?? throw Failure(response, body);
        }
        catch (JsonException malformed)
        {
            throw Malformed(response, malformed);
        }
    }

    /// <summary>Reads the response to a command. A refusal is a result like any other.</summary>
    public static CommandReply ReadReply(HttpResponseMessage response, string body, CommandRoute route) => response.StatusCode switch
    {
        HttpStatusCode.OK or HttpStatusCode.Accepted => Read(body, ClientJson.Default.CommandReply, response),
        HttpStatusCode.NotFound => Refusal(body, route.Unknown),
        HttpStatusCode.Conflict => Refusal(body, ResultCode.Fail),
        HttpStatusCode.BadRequest or HttpStatusCode.UnprocessableEntity or HttpStatusCode.RequestEntityTooLarge =>
            Refusal(body, ResultCode.Invalid),
        _ => throw Failure(response, body),
    };

    /// <summary>The exception for a status that is not a success.</summary>
    public static QuorateException Failure(HttpResponseMessage response, string body)
    {
        string reason = Reason(body);
        string message =
            $"{response.RequestMessage?.RequestUri} returned HTTP {(int)response.StatusCode} {response.ReasonPhrase}: {reason}";
        return response.StatusCode switch
        {
            >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests => new ClusterUnavailableException(message),
            HttpStatusCode.NotFound => new RequestRejectedException(message, reason, isNotFound: true),
            HttpStatusCode.BadRequest => new RequestRejectedException(message, reason, isNotFound: false),
            _ => new QuorateException(message),
        };
    }

    public static QuorateException Malformed(HttpResponseMessage response, JsonException malformed) =>
        new($"invalid response from {response.RequestMessage?.RequestUri}: {malformed.Message}", malformed);

    /// <summary>The <c>detail</c> of problem details (RFC 9457), or else the body, shortened.</summary>
    public static string Reason(string body)
    {
        string text = TryRead(body)?.Detail ?? body.Trim();
        return text.Length <= ExcerptCharactersMax ? text : text[..ExcerptCharactersMax] + "...";
    }

    private static CommandReply Refusal(string body, ResultCode otherwise) => TryRead(body) is { Result: not null } reply
        ? reply
        : new CommandReply { Result = otherwise, Code = (int)otherwise, Reasons = Reason(body) is { Length: > 0 } reason ? [reason] : [] };

    private static CommandReply? TryRead(string body)
    {
        try
        {
            return JsonSerializer.Deserialize(body, ClientJson.Default.CommandReply);
        }
        catch (JsonException)
        {
            // A proxy's error page, for example.
            return null;
        }
    }
}
