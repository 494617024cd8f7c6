using System.Text.Json.Nodes;

namespace Quorate.Tests.Integration.Formats;

internal static class JsonAssert
{
    /// <summary>Asserts that a document has every value of an older one. Objects may have gained properties.</summary>
    public static void Keeps(JsonNode? older, JsonNode? current, string name)
    {
        string[] lost = [.. Differences(older, current, name)];
        Assert.True(lost.Length == 0, string.Join('\n', lost));
    }

    private static IEnumerable<string> Differences(JsonNode? older, JsonNode? current, string path) => (older, current) switch
    {
        (JsonObject before, JsonObject after) => before.SelectMany(pair => Differences(pair.Value, after[pair.Key], $"{path}.{pair.Key}")),
        (JsonArray before, JsonArray after) when before.Count == after.Count =>
            before.SelectMany((element, index) => Differences(element, after[index], $"{path}[{index}]")),
        _ => JsonNode.DeepEquals(older, current) ? [] : [$"{path} was {older?.ToJsonString()}, and is {current?.ToJsonString()}"],
    };
}
