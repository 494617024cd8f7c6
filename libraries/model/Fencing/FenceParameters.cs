using System.Collections.Immutable;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Quorate.Model.Fencing;

/// <summary>What an agent's metadata says about the sensitivity of its parameters. Names are spelled with <c>_</c> for <c>-</c>.</summary>
/// <param name="Secrets">The parameters that hold credentials.</param>
/// <param name="Numbers">The parameters that are declared as integers or seconds.</param>
/// <param name="Published">The default and the choices of each parameter, which anyone can read in the metadata.</param>
internal sealed partial record FenceParameters(
    ImmutableHashSet<string> Secrets, ImmutableHashSet<string> Numbers, ImmutableHashSet<(string Name, string Value)> Published)
{
    public static FenceParameters Unknown { get; } = new([], [], []);

    public static FenceParameters Of(IReadOnlyCollection<XElement> parameters) => new(
        [.. parameters.Where(IsSecret).Select(NameOf)],
        [.. parameters.Where(parameter => TypeOf(parameter) is "integer" or "second").Select(NameOf)],
        [.. parameters.SelectMany(parameter => PublishedValues(parameter).Select(value => (NameOf(parameter), value)))]);

    /// <summary>The standard agents mark no secret. They only describe one, or name its argument, as in <c>--apikey=[key]</c>.</summary>
    private static bool IsSecret(XElement parameter) =>
        (string?)parameter.Attribute("private") is "1" or "true"
        || TypeOf(parameter) is "password" or "secret"
        || (TypeOf(parameter) is "string" or null && !SecretText.IsLocation(NameOf(parameter))
            && Credential().IsMatch($"{parameter.Element("shortdesc")?.Value} {parameter.Element("getopt")?.Attribute("mixed")?.Value}"));

    private static IEnumerable<string> PublishedValues(XElement parameter) => parameter.Elements("content").Attributes("default")
        .Concat(parameter.Elements("content").Elements("option").Attributes("value")).Select(value => value.Value);

    private static string NameOf(XElement parameter) => ((string?)parameter.Attribute("name") ?? "").Trim().Replace('-', '_');

    private static string? TypeOf(XElement parameter) => (string?)parameter.Element("content")?.Attribute("type");

    [GeneratedRegex(
        @"\b(pass(w|phrase|code|\])|secret|token|credential|community|(auth|api)?key\b|pin\b)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Credential();
}
