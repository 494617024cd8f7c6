using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorate.Contracts;
using Quorate.Machine.Core.Repair;

namespace Quorate.Machine.Core.Brokers;

/// <summary>The queues that people's programs have declared, in the form of <c>rabbitmqctl list_queues</c>.</summary>
internal sealed partial class SubscriberQueues(IEnumerable<JsonNode> listed)
{
    /// <summary>Matches their names.</summary>
    public const string Pattern = $"^{Named}|{Unnamed}";

    private const string Named = @"(operator|observer|responder)\.";
    private const string Unnamed = @"^amq\.gen|_bus_";
    private const long MessagesMax = 10_000;
    private const long BytesMax = 32 << 20;

    /// <summary>A queue with less room than this rejects some events.</summary>
    private const long EventBytes = 4096;

    private const long AbandonedMessagesMin = 1_000;
    private const int ProblemsMax = 5;
    private const int NameLengthMax = 100;

    private readonly JsonNode[] _queues =
        [.. listed.Where(queue => Subscriber().IsMatch($"{queue["name"]}")).OrderBy(queue => $"{queue["name"]}", StringComparer.Ordinal)];

    /// <summary>
    /// Bounds the queues that people's programs declare or fill, because a broker without memory blocks every publisher. An operator
    /// policy also overrides a higher limit of a queue. It gives way to one of the administrator's.
    /// </summary>
    public static JsonObject Policy(string virtualHost, string prefix)
    {
        string requests = $"{Regex.Escape(QueueNames.SchedulerQueries)}$|{Regex.Escape(QueueNames.SchedulerResponders)}$";
        return new()
        {
            ["vhost"] = virtualHost, ["component"] = "operator_policy", ["name"] = $"{prefix}quorate-subscribers",
            ["value"] = new JsonObject
            {
                // A prefix means that the virtual host is shared, so that a queue without it can be anybody's.
                ["pattern"] = $"^{Regex.Escape(prefix)}({Named}|{requests})" + (prefix.Length == 0 ? $"|{Unnamed}" : ""),
                ["apply-to"] = "queues", ["priority"] = -1,
                ["definition"] = new JsonObject { ["max-length"] = MessagesMax, ["max-length-bytes"] = BytesMax },
            },
        };
    }

    public ServerProblem[] Problems(string server) =>
        [.. _queues.Select(queue => ProblemOf(queue, server)).OfType<ServerProblem>().Take(ProblemsMax)];

    private static ServerProblem? ProblemOf(JsonNode queue, string server)
    {
        long messages = Number(queue["messages"]) ?? 0;
        bool isUnread = Number(queue["consumers"]) == 0;
        bool isFull = messages >= Math.Min(Number(Argument(queue, "x-max-length")) ?? MessagesMax, MessagesMax)
            || Number(queue["message_bytes"]) + EventBytes > Math.Min(Number(Argument(queue, "x-max-length-bytes")) ?? BytesMax, BytesMax);
        string name = string.Concat($"{queue["name"]}".Take(NameLengthMax).Select(letter => char.IsControl(letter) ? '?' : letter));
        string remedy = $"Repair the program that reads it, or delete it on {server} with: quorate-rabbitmqctl delete_queue";

        // A short queue that drops its oldest messages is also a way to read only the latest.
        return isFull && (isUnread || messages >= AbandonedMessagesMin || $"{Argument(queue, "x-overflow")}".StartsWith('r'))
            ? new("subscriber", ServerProblem.Warning, $"The queue {name} is full with {messages} messages, and misses events", remedy)
            : isUnread && messages >= AbandonedMessagesMin
            ? new("subscriber", ServerProblem.Note, $"The queue {name} has over {AbandonedMessagesMin} messages and no consumer", remedy)
            : null;
    }

    /// <summary>Each argument is a list of its name, its type and its value.</summary>
    private static JsonNode? Argument(JsonNode queue, string name) => (queue["arguments"] as JsonArray)?.OfType<JsonArray>()
        .FirstOrDefault(argument => argument.Count == 3 && $"{argument[0]}" == name)?[2];

    /// <summary>A count that the queue does not have, as while it is down, is an empty text.</summary>
    private static long? Number(JsonNode? value) => value is JsonValue plain && plain.TryGetValue(out long number) ? number : null;

    [GeneratedRegex(Pattern)]
    private static partial Regex Subscriber();
}
