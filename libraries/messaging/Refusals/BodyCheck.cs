using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Text.Unicode;
using Quorate.Contracts.Catalogue;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Json;

namespace Quorate.Hosting.Refusals;

/// <summary>
/// Says what is wrong with a message from outside before anybody works on it: no JSON (#37), another version of the contracts (#38), a type
/// that does not exist, or fields that are missing or wrong (#39). Unknown fields are tolerated.
/// </summary>
/// <remarks>Source: rgmanager's #37 to #39, which its daemons said when a request came incomplete or with a foreign magic number.</remarks>
internal static partial class BodyCheck
{
    /// <summary>The version of the contracts: the number in their namespace, and of the field <c>contractVersion</c>, which may be left out.</summary>
    public const int Version = 1;

    /// <summary>The longest body, in bytes: the longest cluster.conf, were each of its characters escaped, and room for the rest.</summary>
    public const int BytesMax = 32 * 1024 * 1024;

    private const int RequestIdLengthMax = 200;

    /// <summary>The longest name, in characters, as of a host. Names are keys of tables, and no index takes a key of any length.</summary>
    private const int NameLengthMax = 255;

    /// <summary>What a decoder puts where it could not read: two names that differ only there would be one.</summary>
    private const char ReplacementCharacter = '\uFFFD';

    /// <summary>Some editors and languages write it before every text, unasked.</summary>
    private static ReadOnlySpan<byte> ByteOrderMark => "\uFEFF"u8;

    private const string VersionField = "contractVersion";
    private const string UrnPrefix = "urn:message:";

    private static readonly FrozenDictionary<string, Type> Types = typeof(ICommand).Assembly.GetExportedTypes()
        .Where(static type => type.Namespace == typeof(ICommand).Namespace && !type.IsInterface)
        .ToFrozenDictionary(static type => $"{UrnPrefix}{type.Namespace}:{type.Name}", StringComparer.OrdinalIgnoreCase);

    private static readonly FrozenSet<string> Names = new[]
    {
        nameof(ICommand.RequestId), nameof(IServiceCommand.Service), nameof(IServiceCommand.Node), nameof(FenceNode.Incarnation),
    }.ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    private static readonly ConcurrentDictionary<Type, PropertyInfo[]> RequiredOf = new();
    private static readonly ConcurrentDictionary<Type, FrozenSet<string>> FieldsOf = new();

    /// <summary>Reads a body as JSON.</summary>
    /// <exception cref="BodyRefusedException">#37.</exception>
    public static JsonElement Parse(ReadOnlySpan<byte> body)
    {
        if (body.Length == 0)
        {
            throw new BodyRefusedException(CatalogueMessage.MessageHeaderNotReceived, "the body is empty: send a JSON object");
        }
        if (body.Length > BytesMax)
        {
            throw new BodyRefusedException(CatalogueMessage.MessageIncomplete,
                $"the body has {body.Length} bytes; the limit is {BytesMax}") { IsTooLong = true };
        }
        if (!Utf8.IsValid(body))
        {
            throw new BodyRefusedException(CatalogueMessage.MessageHeaderNotReceived, "the body is not JSON: invalid UTF-8");
        }
        try
        {
            JsonElement content = JsonSerializer.Deserialize(WithoutMark(body), MessageJson.Bus.GetTypeInfo<JsonElement>());
            if (content.ValueKind != JsonValueKind.Object)
            {
                throw new BodyRefusedException(CatalogueMessage.MessageIncomplete, "the body is not a JSON object: send {...}");
            }
            RequireNoTwins(content);
            return content;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            // The parser's message quotes the body, which can be a cluster.conf with fence passwords.
            string place = failure is JsonException { LineNumber: { } line, BytePositionInLine: { } position }
                ? $" (line {line + 1}, byte {position + 1})"
                : "";
            throw new BodyRefusedException(CatalogueMessage.MessageHeaderNotReceived, $"the body is not JSON, or was cut short{place}");
        }
    }

    /// <summary>A body as JSON begins: without a byte order mark.</summary>
    public static ReadOnlySpan<byte> WithoutMark(ReadOnlySpan<byte> body) => body.StartsWith(ByteOrderMark) ? body[ByteOrderMark.Length..] : body;

    /// <summary>A field in any capitals, as the transport reads it; there is one at most in what was not refused for its twins.</summary>
    public static JsonElement? FieldOf(JsonElement content, string name)
    {
        foreach (JsonProperty field in content.EnumerateObject())
        {
            if (IsNamed(field, name))
            {
                return field.Value;
            }
        }
        return null;
    }

    /// <summary>True for the type of a command of ours.</summary>
    public static bool IsCommand(string? urn) => urn is not null && Types.GetValueOrDefault(urn)?.IsAssignableTo(typeof(ICommand)) == true;

    /// <summary>Refuses what says to be of another version, or of no type of ours.</summary>
    /// <param name="urns">What the message says it is: at least one must be known.</param>
    /// <param name="origin">The way it came: by an exchange of ours nothing else may come.</param>
    /// <exception cref="BodyRefusedException">#38 or #39.</exception>
    public static void RequireKnown(IReadOnlyList<string> urns, MessageOrigin? origin)
    {
        if (urns.Count == 0)
        {
            throw new BodyRefusedException(
                CatalogueMessage.MessageIncomplete,
                "cannot determine what type of message this is: publish it to the exchange of its type, such as EnableService, "
                + $"or set the header MT-MessageType to {UrnPrefix}{typeof(ICommand).Namespace}:TYPE");
        }
        // What is not ours at all (a fault, a ping of the bus itself) is for the bus to judge, which puts aside without a word what nobody handles.
        bool mustBeOurs = origin?.Urn is { } sent && Types.ContainsKey(sent);
        if (urns.Any(urn => Types.ContainsKey(urn) || (!mustBeOurs && !urn.StartsWith($"{UrnPrefix}Quorate.Contracts.", StringComparison.OrdinalIgnoreCase))))
        {
            return;
        }
        if (ForeignVersion().Match(urns[0]) is { Success: true } foreign && foreign.Groups[1].Value != $"{Version}")
        {
            throw Foreign(foreign.Groups[1].Value);
        }
        throw new BodyRefusedException(CatalogueMessage.MessageIncomplete,
            $"there is no message '{Shortened(urns[0])}'; docs/asyncapi.yaml lists the message types");
    }

    /// <summary>
    /// Refuses a message of ours that came through any exchange but that of its type: who may publish to an exchange is decided by the
    /// exchange's name, and must not reach what listens to another type, neither directly nor by an exchange bound to it. What was sent
    /// to the queue itself came from one who may write to every queue.
    /// </summary>
    /// <param name="origin">The way it came.</param>
    /// <param name="urns">What the message says it is.</param>
    /// <exception cref="ForeignMessageException">#39.</exception>
    public static void RequireSame(MessageOrigin origin, IReadOnlyList<string> urns)
    {
        if (origin is { Urn: null, IsForeign: false })
        {
            return;
        }
        if (urns.FirstOrDefault(urn => !urn.Equals(origin.Urn, StringComparison.OrdinalIgnoreCase) && Types.ContainsKey(urn)) is { } other)
        {
            throw new ForeignMessageException(
                $"a message of type '{Shortened(other)}' was published to the exchange '{Shortened(origin.Exchange)}': "
                + "publish it to the exchange of its own type");
        }
    }

    /// <summary>Refuses a command or a query that is not whole. Our own services' other messages are not read twice for it.</summary>
    /// <exception cref="BodyRefusedException">#38 or #39.</exception>
    public static void RequireWhole(IEnumerable<string> urns, JsonElement message)
    {
        if (message.ValueKind != JsonValueKind.Object)
        {
            throw new BodyRefusedException(CatalogueMessage.MessageIncomplete, "the message is not a JSON object: send {...}");
        }
        try
        {
            RequireNoTwins(message);
            RequireVersion(message);
            foreach (string urn in urns)
            {
                if (Types.GetValueOrDefault(urn) is { } type && (type.IsAssignableTo(typeof(ICommand)) || type.IsAssignableTo(typeof(IQuery))))
                {
                    RequireType(message, type);
                }
            }
        }
        catch (InvalidOperationException)
        {
            // Half of a surrogate pair, written as an escape: JSON allows it, no text can hold it.
            throw new BodyRefusedException(CatalogueMessage.MessageIncomplete, "a string is not valid Unicode");
        }
    }

    private static bool IsNamed(JsonProperty field, string name)
    {
        try
        {
            return field.Name.Equals(name, StringComparison.OrdinalIgnoreCase);
        }
        catch (InvalidOperationException)
        {
            return false; // half of a surrogate pair, written as an escape: no name of ours
        }
    }

    /// <summary>
    /// Two fields of one name, capitals aside, are read differently by different readers: what was looked at would not be what is done.
    /// </summary>
    private static void RequireNoTwins(JsonElement content)
    {
        HashSet<string> names = new(StringComparer.OrdinalIgnoreCase);
        foreach (JsonProperty field in content.EnumerateObject())
        {
            if (!names.Add(field.Name))
            {
                throw new BodyRefusedException(
                    CatalogueMessage.MessageIncomplete,
                        $"the field '{Shortened(field.Name)}' is there twice (names are case-insensitive): send it once");
            }
        }
    }

    private static void RequireType(JsonElement message, Type type)
    {
        try
        {
            object? command = message.Deserialize(MessageJson.Bus.GetTypeInfo(type));
            RequireId(command);
            if (Array.Find(RequiredOf.GetOrAdd(type, FindRequired), property => property.GetValue(command) is null) is { } missing)
            {
                throw NotWhole(type, $"missing: {JsonNamingPolicy.CamelCase.ConvertName(missing.Name)} (it is null)");
            }
        }
        catch (Exception failure) when (failure is JsonException or FormatException or InvalidOperationException or ArgumentException)
        {
            throw NotWhole(type, SentenceOf(failure));
        }
        RequireText(message, type);
    }

    private static void RequireId(object? command)
    {
        if (command is ICommand { RequestId.Length: 0 or > RequestIdLengthMax })
        {
            throw NotWhole(command.GetType(), $"requestId must have 1 to {RequestIdLengthMax} characters");
        }
    }

    /// <summary>
    /// What cannot be stored or shown is no name: PostgreSQL keeps no NUL, and a terminal obeys control characters. Other texts may have lines, and
    /// what is in a field that the type does not have concerns nobody.
    /// </summary>
    private static void RequireText(JsonElement message, Type type)
    {
        FrozenSet<string> known = FieldsOf.GetOrAdd(type, static of => of.GetProperties().Select(static property => property.Name).ToFrozenSet(StringComparer.OrdinalIgnoreCase));
        foreach (JsonProperty field in message.EnumerateObject().Where(field => field.Value.ValueKind == JsonValueKind.String && known.Contains(field.Name)))
        {
            if (field.Name.Equals(nameof(ICommand.ExpiresAt), StringComparison.OrdinalIgnoreCase) && !WithZone().IsMatch(field.Value.GetString()!)) // it is a text
            {
                // By whose clock would it count?
                throw NotWhole(type, $"'{Shortened(field.Name)}' has no time zone: use a timestamp such as 2026-01-31T12:00:00Z");
            }
            bool isName = Names.Contains(field.Name);
            string text = field.Value.GetString()!; // it is a text: the line above
            if (isName && text.Length > NameLengthMax)
            {
                throw NotWhole(type, $"'{Shortened(field.Name)}' has {text.Length} characters; the limit for a name is {NameLengthMax}");
            }
            if (text.Any(c => c == '\0' || (isName && (char.IsControl(c) || c == ReplacementCharacter))))
            {
                throw NotWhole(type,
                    $"'{Shortened(field.Name)}' has control characters or invalid Unicode, which are not allowed in a name");
            }
        }
    }

    private static BodyRefusedException NotWhole(Type type, string what) => new(CatalogueMessage.MessageIncomplete, $"{type.Name}: {what}")
    {
        IsCommand = type.IsAssignableTo(typeof(ICommand)),
    };

    private static PropertyInfo[] FindRequired(Type type) =>
        [.. type.GetProperties().Where(static property => property.IsDefined(typeof(RequiredMemberAttribute)))];

    private static void RequireVersion(JsonElement message)
    {
        foreach (JsonProperty field in message.EnumerateObject())
        {
            if (field.Name.Equals(VersionField, StringComparison.OrdinalIgnoreCase) && field.Value.ValueKind != JsonValueKind.Null && !IsOurs(field.Value.ToString()))
            {
                throw Foreign(field.Value.ToString());
            }
        }
    }

    /// <summary>As a number: languages that know one kind of them alone write 1.0.</summary>
    private static bool IsOurs(string version) =>
        decimal.TryParse(version, NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent, CultureInfo.InvariantCulture, out decimal number) && number == Version;

    private static BodyRefusedException Foreign(string version) => new(
        CatalogueMessage.MessageMagicInvalid,
            $"this cluster supports contract version {Version}, but the message has version {Shortened(version)}")
    {
        ForeignVersion = int.TryParse(version, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null,
    };

    /// <summary>The framework's sentence about a field without the names of our types.</summary>
    private static string SentenceOf(Exception failure)
    {
        if (MissingFields().Match(failure.Message) is { Success: true } missing)
        {
            return $"missing: {missing.Groups[1].Value.Replace("'", "", StringComparison.Ordinal).TrimEnd('.')}";
        }
        string path = (failure as JsonException)?.Path is { Length: > 2 } at ? at[2..] : "";
        return path.Length == 0
            ? "the message has invalid values" : $"'{Shortened(path)}' has a value that cannot be read: {KindOf(failure)}";
    }

    private static string KindOf(Exception failure) => WantedType().Match(failure.Message) is { Success: true } wanted
        ? $"expected {WantedText(wanted.Groups[1].Value)}"
        : Shortened(failure.Message);

    private static string WantedText(string type) => type switch
    {
        _ when type.Contains("Boolean", StringComparison.Ordinal) => "true or false",
        _ when type.Contains("Int", StringComparison.Ordinal) => "a whole number",
        _ when type.Contains("DateTime", StringComparison.Ordinal) => "a timestamp such as 2026-01-31T12:00:00Z",
        _ => "a string",
    };

    private static string Shortened(string text)
    {
        const int LengthMax = 100;
        string plain = new([.. text.Where(static c => !char.IsControl(c))]);
        return plain.Length <= LengthMax ? plain : plain[..LengthMax] + "...";
    }

    [GeneratedRegex(@"Quorate\.Contracts\.V(\d{1,9}):")]
    private static partial Regex ForeignVersion();

    [GeneratedRegex(@"(Z|z|[+-]\d\d:\d\d)$")]
    private static partial Regex WithZone();

    [GeneratedRegex(@"missing required propert(?:y|ies)[^:]*: (.+)$")]
    private static partial Regex MissingFields();

    [GeneratedRegex(@"could not be converted to ([\w.\[\]`, ]+)\. Path")]
    private static partial Regex WantedType();
}
