using System.Text.RegularExpressions;

namespace Quorate.Tests.Unit.House;

public sealed partial class When_a_document_points_somewhere
{
    [Fact]
    public void Every_relative_link_leads_to_a_file_of_this_repository()
    {
        var dangling = Repository.Files(".md").SelectMany(file => Link().Matches(File.ReadAllText(file))
            .Select(match => match.Groups["target"].Value.Split('#')[0])
            .Where(target => target.Length > 0 && !target.Contains("://", StringComparison.Ordinal))
            .Where(target => !Path.Exists(Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, target))))
            .Select(target => $"{Repository.Relative(file)}: {target}"));

        Findings.AssertNone("Correct these links.", dangling);
    }

    [GeneratedRegex(@"\]\((?<target>[^)\s]+)\)")]
    private static partial Regex Link();
}
