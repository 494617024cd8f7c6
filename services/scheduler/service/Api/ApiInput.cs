using System.Globalization;
using System.IO.Pipelines;
using System.Text.Json;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;

namespace Quorate.Scheduler.Service.Api;

/// <summary>What comes in over HTTP, read so that everything wrong is answered with a sentence.</summary>
internal static class ApiInput
{
    /// <summary>No caller waits longer than this; a longer wish is cut.</summary>
    public const int WaitSecondsMax = 600;

    /// <summary>For a <c>wait</c> that is no number.</summary>
    public const string WaitExpected = "wait must be a number of seconds, such as ?wait=30";

    /// <summary>For a <c>last</c> that is no number.</summary>
    public const string LastExpected = "last must be a whole number, such as ?last=20";

    /// <summary>What the body of every command has in common.</summary>
    public const string CommandRules =
        "fields must be unique, contractVersion must be 1 if present, and expiresAt is allowed only on the bus";

    /// <summary>For a <c>requestId</c> that cannot be stored.</summary>
    public static readonly string RequestIdExpected =
        $"requestId must have 1 to {CommandIntake.RequestIdLengthMax} characters, none of them a control character";

    /// <summary>How every body is read: of two fields of one name the bus would take neither.</summary>
    public static readonly JsonSerializerOptions Reading = new(JsonSerializerOptions.Web) { AllowDuplicateProperties = false };

    /// <summary>For a body that cannot be used.</summary>
    public static readonly string BodyExpected = "the body must be empty or a JSON object such as {\"node\": \"n2\", \"requestId\": "
        + $"\"my-id\"}}, with a requestId of at most {CommandIntake.RequestIdLengthMax} characters, none of them a control character; "
        + CommandRules;

    /// <summary>
    /// A segment of the path as it was meant. It comes decoded, but for its slashes, so that one of a name does not look like one of the path; then
    /// "a/b" and "a%2Fb" are the same, and only the request as it was sent tells them apart.
    /// </summary>
    public static string Decoded(HttpRequest http, string segment)
    {
        string sent = http.HttpContext.Features.Get<IHttpRequestFeature>()?.RawTarget ?? "";
        string? own = Array.Find(sent.Split('?')[0].Split('/'), part => WithoutSlashes(part) == segment);
        return own is null ? segment.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase) : Uri.UnescapeDataString(own);
    }

    /// <summary>What the server makes of a part of the path.</summary>
    private static string WithoutSlashes(string sent) =>
        Uri.UnescapeDataString(sent.Replace("%2F", "%252F", StringComparison.Ordinal).Replace("%2f", "%252f", StringComparison.Ordinal));

    /// <summary>A number from a query, however large; null for what is none.</summary>
    public static double? NumberOf(string? text, double missing) => string.IsNullOrEmpty(text) ? missing
        : double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && !double.IsNaN(number) ? number
        : null;

    /// <summary>The words of a parameter that may be repeated or hold several, separated by commas.</summary>
    /// <param name="name">Of the parameter.</param>
    /// <param name="given">As they came; null for none.</param>
    /// <param name="allowed">The words there are; letters of another case are taken for the same.</param>
    /// <returns>Those that were given, as they are written; and a sentence when one is none of them.</returns>
    public static (IReadOnlyList<string> Words, string? Problem) WordsOf(string name, string[]? given, IReadOnlyList<string> allowed)
    {
        string[] typed = [.. (given ?? []).SelectMany(text => (text ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))];
        return Array.Find(typed, word => !allowed.Contains(word, StringComparer.OrdinalIgnoreCase)) is { } unknown
            ? ([], $"unknown {name} '{unknown}'; expected one of {string.Join(", ", allowed)}")
            : ([.. allowed.Where(word => typed.Contains(word, StringComparer.OrdinalIgnoreCase))], null);
    }

    /// <summary>The words of an enumeration as every interface writes them, from 0 on; the negative ones of the original's codes by their size.</summary>
    public static IReadOnlyList<string> WordsOf<T>() where T : struct, Enum =>
        [.. Enum.GetValues<T>().OrderBy(value => Math.Abs(Convert.ToInt32(value, CultureInfo.InvariantCulture))).Select(WordOf)];

    /// <summary>One of them.</summary>
    public static string WordOf<T>(T value) where T : struct, Enum => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());

    /// <summary>A command's options from its body and its query, and the seconds to wait; or null, and the reason.</summary>
    public static async Task<(CommandRequest? Request, double WaitSeconds, string Fault)> ReadCommandAsync(
        HttpRequest http, string? wait, CancellationToken ct)
    {
        if (NumberOf(wait, 0) is not { } seconds)
        {
            return (null, 0, WaitExpected);
        }
        if (await ReadBodyAsync(http, ct) is not { } body)
        {
            return (null, 0, BodyExpected);
        }
        QueryOptions query = new(http.Query);
        CommandRequest request = body with
        {
            Node = query.Text("node", body.Node),
            RequestId = query.Text("requestId", body.RequestId),
            Incarnation = query.Text("incarnation", body.Incarnation),
            AllowsRestart = query.Flag("allowsRestart", body.AllowsRestart),
            IsForced = query.Flag("isForced", body.IsForced),
            IsDrill = query.Flag("isDrill", body.IsDrill),
            Seconds = query.Number("seconds", body.Seconds),
            Resource = query.Text("resource", body.Resource),
        };
        return query.Fault is null && IsUsable(request) ? (request, seconds, "") : (null, 0, query.Fault ?? RequestIdExpected);
    }

    /// <summary>The body of a command; null when it cannot be used.</summary>
    public static async Task<CommandRequest?> ReadBodyAsync(HttpRequest http, CancellationToken ct)
    {
        // Looked at, since no header tells: over HTTP/2 a body needs neither a length nor a Transfer-Encoding.
        ReadResult begin = await http.BodyReader.ReadAsync(ct);
        http.BodyReader.AdvanceTo(begin.Buffer.Start);
        if (begin is { IsCompleted: true, Buffer.IsEmpty: true })
        {
            return new CommandRequest(null, null);
        }
        try
        {
            CommandRequest? body = await JsonSerializer.DeserializeAsync<CommandRequest>(http.BodyReader, Reading, ct);
            return body is not null && IsUsable(body) ? body : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The JSON body of a request; null if it is invalid.</summary>
    public static async Task<T?> ReadJsonAsync<T>(HttpRequest http, CancellationToken ct) where T : class
    {
        try
        {
            return await JsonSerializer.DeserializeAsync<T>(http.Body, Reading, ct);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>True for the version of the contracts that this API speaks, and where none is named.</summary>
    public static bool IsOurVersion(decimal? contractVersion) => contractVersion is null or 1;

    private static bool IsUsable(CommandRequest body) =>
        body.ExpiresAt is null && IsOurVersion(body.ContractVersion) && (string.IsNullOrEmpty(body.RequestId) || CommandIntake.IsUsable(body.RequestId));

    /// <summary>400 with the sentence.</summary>
    public static BadRequest<ProblemDetails> BadRequest(string detail) =>
        TypedResults.BadRequest(new ProblemDetails { Title = "bad request", Detail = detail, Status = StatusCodes.Status400BadRequest });

    public static NotFound<ProblemDetails> NotFound(string title, string detail) =>
        TypedResults.NotFound(new ProblemDetails { Title = title, Detail = detail, Status = StatusCodes.Status404NotFound });

    public static JsonHttpResult<ProblemDetails> Unavailable(string title, string detail) => TypedResults.Json(
        new ProblemDetails { Title = title, Detail = detail, Status = StatusCodes.Status503ServiceUnavailable },
        statusCode: StatusCodes.Status503ServiceUnavailable);
}
