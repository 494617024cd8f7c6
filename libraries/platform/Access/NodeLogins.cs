using System.Text.RegularExpressions;

namespace Quorate.Hosting.Access;

/// <summary>Decides what the broker user of one node may send. The broker verifies the user, but does not read the message.</summary>
internal static partial class NodeLogins
{
    /// <summary>The node of <c>executor.NODE</c>, as its queues spell it. Null for any other user, also one that all nodes share.</summary>
    public static string? NodeOf(string user) => NodeUser().Match(user) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>Why this user may not send the message; null if it may.</summary>
    public static string? FindRefusal(string user, object message)
    {
        if (NodeOf(user) is not { } node || BusTraffic.Find(message.GetType()) is not { } route)
        {
            return null;
        }

        return route.SpeakerOf(message) is { Value: not null } speaker && BusPermissions.Plain(speaker) == node
            ? null
            : $"the broker user {user} sent a {route.Message} that is not its node's to send";
    }

    /// <summary>On an existing broker, quorate init puts a prefix before each name.</summary>
    [GeneratedRegex(@"^(?:quorate-[0-9a-f]{8}\.)?executor\.(.+)$")]
    private static partial Regex NodeUser();
}
