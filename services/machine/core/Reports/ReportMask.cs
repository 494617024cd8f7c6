using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.Linq;
using Quorate.Model;

namespace Quorate.Machine.Core.Reports;

/// <summary>Removes secrets from the files of a report.</summary>
/// <param name="configurations">Every version of cluster.conf that the machine has.</param>
/// <param name="environment">The operator's settings.</param>
internal sealed partial class ReportMask(IEnumerable<string> configurations, string environment)
{
    private const string Masked = "***";

    private readonly string[] _secrets =
    [
        .. configurations.SelectMany(text => Parse(text)?.DescendantsAndSelf().Attributes() ?? []).SelectMany(SecretText.Of)
            .Concat(from setting in Setting().Matches(environment)
                    let value = setting.Groups["value"].Value.Trim('"', '\'', ' ', '\r')
                    // The path of a webhook's URL is its password.
                    from secret in value.Contains("://", StringComparison.Ordinal)
                        ? [value] : SecretText.Of(setting.Groups["name"].Value, value)
                    select secret)
            .Distinct(),
    ];

    /// <summary>The names of the settings, with only those values that are numbers or flags.</summary>
    public string Settings => string.Concat(
        from setting in Setting().Matches(environment)
        let value = setting.Groups["value"].Value
        let isPlain = (int.TryParse(value, out _) || bool.TryParse(value, out _)) && !_secrets.Contains(value)
        select $"{setting.Groups["name"]}={(isPlain ? value : Masked)}\n");

    public string Text(string text) => Generated().Replace(SecretText.Mask(text, _secrets), Masked);

    /// <summary>Without comments, which often keep an old password.</summary>
    public string Configuration(string text)
    {
        if (Parse(text) is not { } root)
        {
            return "<!-- missing or not well-formed -->\n";
        }

        root.DescendantNodes().Where(node => node is not XElement).Remove();
        foreach (XAttribute attribute in root.DescendantsAndSelf().Attributes())
        {
            attribute.Value = SecretText.Of(attribute).Contains(attribute.Value) ? Masked : Text(attribute.Value);
        }

        return $"{root}\n";
    }

    private static XElement? Parse(string text)
    {
        try
        {
            return XElement.Parse(text);
        }
        catch (XmlException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"^\s*(?<name>\w+)\s*=(?<value>.*)$", RegexOptions.Multiline)]
    private static partial Regex Setting();

    /// <summary>Generated passwords and tokens, the signature of a join token, and private keys.</summary>
    [GeneratedRegex(@"[0-9a-f]{48,}|:[0-9]{10}:[\w-]{43}:[\w-]{43}|BEGIN [A-Z ]*PRIVATE KEY-----(?s:.{1,20000}?)-----END")]
    private static partial Regex Generated();
}
