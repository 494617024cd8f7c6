using System.Security;
using System.Text;
using System.Text.RegularExpressions;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Model.Fencing;

/// <summary>Removes the values of a device's options from the output of its agent, which observers can read.</summary>
/// <remarks>A value is shown only if it is known to be harmless. See docs/decisions/0033-authors-and-fence-secrets.md.</remarks>
public static partial class FenceOutput
{
    /// <summary>Numbers up to this length are plugs, node ids and flags. Masking them would garble times and exit codes.</summary>
    private const int SmallNumberDigitsMax = 2;

    /// <summary>A shorter value that is not a secret is replaced only as a whole word.</summary>
    private const int DistinctiveLength = 8;

    /// <summary>Replaces secrets with <c>****</c>, and other values with the name of their option, such as <c>[ip]</c>.</summary>
    /// <param name="text">What the agent printed.</param>
    /// <param name="device">The device, with its metadata.</param>
    /// <param name="node">The target, whose name is not replaced where it is also the value of an option.</param>
    public static string Mask(string text, FenceDevice device, NodeName node) =>
        text.Length > 0 && device.Options.Keys.FirstOrDefault(SecretText.IsSourceOfSecret) is { } source ? Withhold(text, source)
        : SecretText.Replace(text, device.Options.SelectMany(
            option => RangesOf(text, option.Key.Replace('-', '_'), option.Value.Trim(), device.Metadata.Parameters, node)));

    /// <summary>A secret that the agent reads itself cannot be recognized, so only well-known phrases are kept.</summary>
    private static string Withhold(string text, string source) => string.Join(
        "; ", [.. KnownPhrase().Matches(text).Select(phrase => phrase.Value).Distinct(), $"output is withheld because of {source}"]);

    private static IEnumerable<(int Index, int Length, string Mask)> RangesOf(
        string text, string name, string value, FenceParameters parameters, NodeName node)
    {
        bool isSmallNumber = value.Length <= SmallNumberDigitsMax && value.All(char.IsAsciiDigit);
        if (parameters.Secrets.Contains(name) || SecretText.IsSecret(name))
        {
            // A SCSI key, which some agents call plug or port, is often the node's id or name.
            // The words of a secret are masked too, which covers any other way to escape it.
            IEnumerable<string> forms = (isSmallNumber || value == node.Value) && name is "key" or "plug" or "port" ? []
                : [.. Spellings(value), .. LongWord().Matches(value).Select(word => word.Value)];
            return forms.Distinct().SelectMany(form => Find(text, form, isWord: false)).Select(at => (at.Index, at.Length, "****"));
        }

        bool isHarmless = isSmallNumber || value == node.Value || (BooleanText.Parse(value) is not null && value.All(char.IsAsciiLetter))
            || parameters.Published.Contains((name, value)) || (parameters.Numbers.Contains(name) && value.All(char.IsAsciiDigit));
        IEnumerable<string> items = value.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries)
            .Where(item => item.Length > SmallNumberDigitsMax).Concat(SecretText.Of(name, value));
        return isHarmless ? [] : items.Prepend(value).SelectMany(Spellings).Distinct()
            .SelectMany(form => Find(text, form, isWord: form.Length < DistinctiveLength)).Select(at => (at.Index, at.Length, $"[{name}]"));
    }

    /// <summary>The value as it is, without the quotes that the standard agents strip, and as programs escape it.</summary>
    private static string[] Spellings(string value) =>
    [
        value,
        value.Trim('"'),
        Uri.EscapeDataString(value),
        Uri.EscapeDataString(value).Replace("%20", "+", StringComparison.Ordinal),
        SecurityElement.Escape(value),
        value.Replace("'", @"'\''", StringComparison.Ordinal),
        value.Replace("'", "'\"'\"'", StringComparison.Ordinal),
        value.Replace(@"\", @"\\", StringComparison.Ordinal),
        value.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("'", @"\'", StringComparison.Ordinal),
        value.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal),
        value.Length < DistinctiveLength ? value : Convert.ToBase64String(Encoding.UTF8.GetBytes(value)).TrimEnd('='),
    ];

    /// <summary>Ignores case, because agents convert some values before they print them.</summary>
    private static IEnumerable<(int Index, int Length)> Find(string text, string form, bool isWord)
    {
        int index = -1;
        while (form.Length > 0 && (index = text.IndexOf(form, index + 1, StringComparison.OrdinalIgnoreCase)) >= 0)
        {
            if (!isWord || !(IsInWord(index - 1) || IsInWord(index + form.Length)))
            {
                yield return (index, form.Length);
            }
        }

        bool IsInWord(int position) => position >= 0 && position < text.Length && char.IsLetterOrDigit(text[position]);
    }

    /// <summary>The failures of fencing.py, of the network, and of a program that cannot run.</summary>
    [GeneratedRegex(
        "unable to (connect/login to fencing device|obtain correct plug status)|connection (lost|refused|timed out)|no route to host"
        + "|timed out waiting to power (on|off)|you have to (set|enter) (login )?password|permission denied"
        + "|syntax error|unexpected EOF|usage:|command not found|: not found|can't open file|unrecognized arguments",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex KnownPhrase();

    [GeneratedRegex("[A-Za-z0-9]{4,}")]
    private static partial Regex LongWord();
}
