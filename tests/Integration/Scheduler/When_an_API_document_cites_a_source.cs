using System.Text.RegularExpressions;

namespace Quorate.Tests.Integration.Scheduler;

/// <summary>Readers of the OpenAPI and AsyncAPI documents have only this repository.</summary>
public sealed partial class When_an_API_document_cites_a_source() : A_scheduler(null)
{
    private const string AsyncApi = "docs/asyncapi.yaml";

    [Fact]
    public async Task The_source_is_a_file_of_the_repository()
    {
        await StartAsync("""<service name="web"/>""");
        string root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, AsyncApi)))
        {
            root = Path.GetDirectoryName(root) ?? throw new FileNotFoundException(AsyncApi);
        }

        string openApi = await Cluster.First.Http.GetStringAsync("/openapi/v1.json");
        string asyncApi = await File.ReadAllTextAsync(Path.Combine(root, AsyncApi));

        string text = $"{openApi} {asyncApi}".Replace("\\n", " ", StringComparison.Ordinal);
        string[] citations = [.. Citation().Matches(text).Select(match => match.Value)];
        Assert.Contains("docs/messages.md", citations);
        Assert.DoesNotContain(citations, citation => !File.Exists(Path.Combine(root, citation)));
    }

    [GeneratedRegex(@"[\w/.-]+\.(md|txt|cs|c|h|sh)\b|\b(DESIGN|STYLE|EXAMPLES)\b|\b[Ii]ssues? #?\d+")]
    private static partial Regex Citation();
}
