using System.Text.RegularExpressions;
using Quorate.Tests.Unit.House;

namespace Quorate.Tests.Unit.Catalogue;

/// <summary>
/// The document that defines rgmanager's numbered messages. It is not part of this repository; where a checkout has it beside itself,
/// the catalogue is compared with it word by word, elsewhere our own listing in messages.txt has to do.
/// </summary>
internal static partial class OperatorsDocument
{
    private static readonly string Location = Path.Combine(Repository.Root, "..", "shared", "reference", "errors.txt");

    /// <summary>Number and wording of every message in the order of the document, wrapped lines joined.</summary>
    public static IEnumerable<(int Number, string Wording)> Headlines() =>
        Headline().Matches(File.ReadAllText(Location)).Select(match => (int.Parse(match.Groups[1].Value), OneSpace(match.Groups[2].Value)));

    // Only line ends become spaces: the two spaces inside #2 are part of its wording.
    private static string OneSpace(string wrapped) => LineEnd().Replace(wrapped.Trim(), " ");

    [GeneratedRegex(@"^#(\d+): ([^\n]*(?:\n(?!#)[^\n]+)*)", RegexOptions.Multiline)]
    private static partial Regex Headline();

    [GeneratedRegex(@"[ \r]*\n[ ]*")]
    private static partial Regex LineEnd();

    /// <summary>A test that is skipped without the document.</summary>
    [AttributeUsage(AttributeTargets.Method)]
    public sealed class FactAttribute : Xunit.FactAttribute
    {
        public FactAttribute() => Skip = File.Exists(Location) ? null : "rgmanager's errors.txt is not beside this checkout";
    }
}
