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

    [Fact]
    public void Every_link_to_a_section_finds_its_heading()
    {
        Dictionary<string, string> pages = Repository.Files(".md").ToDictionary(file => file, File.ReadAllText);
        var dangling =
            from page in pages
            from link in Link().Matches(page.Value)
            let parts = link.Groups["target"].Value.Split('#')
            let target = parts[0].Length == 0 ? page.Key : Path.GetFullPath(Path.Combine(Path.GetDirectoryName(page.Key)!, parts[0]))
            where parts.Length > 1 && pages.TryGetValue(target, out string? text) && !Anchors(text).Contains(parts[1])
            select $"{Repository.Relative(page.Key)}: {link.Groups["target"]}";

        Findings.AssertNone("Correct these links.", dangling);
    }

    private static IEnumerable<string> Anchors(string page) => Regex.Matches(page, "(?m)^#+ (.*)")
        .Select(heading => Regex.Replace(heading.Groups[1].Value, @"[^\w\- ]", "").Replace(' ', '-').ToLowerInvariant());

    [GeneratedRegex(@"\]\((?<target>[^)\s]+)\)")]
    private static partial Regex Link();
}
