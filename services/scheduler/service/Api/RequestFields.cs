using System.Text.Json;
using Quorate.Hosting.Bus;
using Quorate.Model;

namespace Quorate.Scheduler.Service.Api;

/// <summary>The names that a route uses in a request, separated by spaces. Letter case does not matter.</summary>
/// <param name="Query">The query parameters.</param>
/// <param name="Body">The fields of a JSON body.</param>
internal sealed record RequestFields(string Query, string Body)
{
    private const int NamedMax = 50;
    private const int NameLengthMax = 100;

    /// <summary>True if the body may contain a <c>cluster.conf</c>, and is therefore large.</summary>
    public bool HoldsConfiguration { get; init; }

    /// <summary>Options that restrict what a request does. Ignoring another spelling of one, such as <c>dry-run</c>, would do harm.</summary>
    public string Safeguards { get; init; } = "";

    /// <summary>For another name that is harmful to ignore, what to write instead; otherwise null.</summary>
    public Func<string, string?> Correction { get; init; } = static _ => null;

    /// <summary>Says whether this request has no use for a listed name, such as <c>node</c> in <c>freeze</c>.</summary>
    public Func<HttpRequest, string, bool> IsInapplicable { get; init; } = static (_, _) => false;

    /// <summary>A command that can wait for its result, and takes these options in the query or the body.</summary>
    public static RequestFields OfCommand(string options = "") => new($"wait requestId {options}", $"requestId {options}");

    /// <summary>The names in a request that have no effect, in the order given. A field that is null counts as absent.</summary>
    public string[] IgnoredIn(HttpRequest http, Stream body) =>
    [
        .. http.Query.Keys.Where(name => !Uses(Query, http, name))
            .Concat(FieldsOf(body).Select(field => field.Name).Where(name => !Uses($"{Body} contractVersion", http, name)))
            .Select(name => PlainText.Shorten(PlainText.Line(name), NameLengthMax)).Distinct().Take(NamedMax),
    ];

    /// <summary>The safeguard that an ignored name was meant to be; null if there is none.</summary>
    public string? SafeguardLike(string ignored) => Correction(ignored) ?? Array.Find(
        Safeguards.Split(' ', StringSplitOptions.RemoveEmptyEntries),
        name => name.Equals(string.Concat(ignored.Where(char.IsLetter)), StringComparison.OrdinalIgnoreCase));

    /// <summary>True if the request asks for a dry run, which only the routes of configurations have.</summary>
    public bool LacksDryRun(HttpRequest http, Stream body) => !HoldsConfiguration
        && (http.Query.Any(pair => UnknownFields.IsDryRun(pair.Key, pair.Value.ToString()))
            || FieldsOf(body).Exists(field => UnknownFields.IsDryRun(field.Name, field.Value)));

    private static List<(string Name, string Value)> FieldsOf(Stream body)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(body);
            return [.. document.RootElement.EnumerateObject()
                .Where(field => field.Value.ValueKind != JsonValueKind.Null).Select(field => (field.Name, field.Value.GetRawText()))];
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // The body is empty, a cluster.conf, or something that the handler refuses.
            return [];
        }
    }

    private bool Uses(string names, HttpRequest http, string name) =>
        Array.Find(names.Split(' '), known => known.Length > 0 && known.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } used
        && !IsInapplicable(http, used);
}
