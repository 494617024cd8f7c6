using System.Text.RegularExpressions;

namespace Quorate.Tests.Unit.House;

public sealed partial class When_SELinux_starts_the_units
{
    /// <summary>Source: docs/installation.md. Only a <c>bin_t</c> program starts in the domain that may use the private ports.</summary>
    [Theory]
    [InlineData("/usr/lib/quorate/")]
    [InlineData("/usr/local/lib/quorate/")]
    [InlineData("/opt/quorate-0.3.0-0123abcd/")]
    public void Every_program_is_in_a_system_directory_or_labeled_by_the_module(string directory)
    {
        string module = File.ReadAllText(Path.Combine(Repository.Root, "deploy/package/quorate.cil"));
        string labeled = string.Join('|', ProgramLabel().Matches(module).Select(match => match.Groups["path"].Value));
        string[] programs = [.. Directory.GetFiles(Path.Combine(Repository.Root, "deploy/systemd"), "*.service")
            .SelectMany(unit => Command().Matches(File.ReadAllText(unit))).Select(match => match.Groups["program"].Value)];

        var unlabeled = programs.Select(program => program.Replace("/opt/quorate/", directory, StringComparison.Ordinal))
            .Where(program => !Regex.IsMatch(program, $"^({labeled}|((/usr)?/s?bin/)?[^/]+)$"));

        Assert.NotEmpty(programs);
        Findings.AssertNone("Label these in quorate.cil, or start them through /usr/bin/env.", unlabeled);
    }

    [GeneratedRegex("""^\(filecon "(?<path>[^"]+)" file \(system_u object_r bin_t """, RegexOptions.Multiline)]
    private static partial Regex ProgramLabel();

    [GeneratedRegex(@"^Exec\w+=[-+!@:]*(?<program>\S+)", RegexOptions.Multiline)]
    private static partial Regex Command();
}
