using System.Security.Cryptography;
using System.Text;
using System.Xml;
using System.Xml.Linq;
using Quorate.Model.Configuration;

namespace Quorate.Model.Editing;

/// <summary>Keeps a comparison with the active configuration, or with its digest, from confirming the guess of a secret.</summary>
internal static class SecretGuesses
{
    /// <summary>Appends <paramref name="salt"/> to each possible secret, so that it differs from the active value in any case.</summary>
    /// <remarks>A malformed text is returned as it is, for the reader to reject.</remarks>
    public static string Spoil(string text, string salt, ClusterConfiguration active)
    {
        // The sender can leave out the marks.
        HashSet<(string, string)> marked =
            [.. active.Resources.SelectMany(resource => resource.Masked.Select(name => (resource.Type.Name.ToLowerInvariant(), name)))];
        bool IsMarked(XAttribute attribute) =>
            marked.Contains((attribute.Parent?.Name.LocalName.ToLowerInvariant() ?? "", attribute.Name.LocalName));
        try
        {
            SourceDocument document = new(text);
            IEnumerable<XAttribute> attributes = document.Root.DescendantsAndSelf().Attributes();
            foreach (XAttribute attribute in attributes.Where(each => IsSecret(each) || IsMarked(each)))
            {
                attribute.Value = SecretText.Of(attribute).LastOrDefault() is { Length: > 0 } secret
                    ? attribute.Value.Replace(secret, secret + salt, StringComparison.Ordinal) : attribute.Value + salt;
            }

            return document.Save();
        }
        catch (XmlException)
        {
            return text;
        }
    }

    /// <summary>A digest of the elements and attributes without the values of the secret ones; null if there is no secret.</summary>
    public static string? DigestWithoutSecrets(XElement root) => !root.DescendantsAndSelf().Attributes().Any(IsSecret) ? null
        : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0',
            from element in root.DescendantsAndSelf()
            from part in element.Attributes().Select(each => $"{each.Name}={(IsSecret(each) ? "" : each.Value)}")
                .Prepend($"<{element.Name} {element.Elements().Count()}")
            select part))));

    /// <summary>The same for a text. Anything in a malformed one can be a secret.</summary>
    public static string? DigestWithoutSecrets(string text)
    {
        try
        {
            return DigestWithoutSecrets(new SourceDocument(ConfigurationText.Normalize(text)).Root);
        }
        catch (XmlException)
        {
            return Convert.ToHexStringLower(SHA256.HashData([]));
        }
    }

    /// <summary>Any option of a fence device can be a secret.</summary>
    private static bool IsSecret(XAttribute attribute) => SecretText.Of(attribute).Any()
        || (attribute.Parent?.Name.LocalName is "fencedevice" or "device"
            && attribute.Name.LocalName is not ("name" or "agent" or "action" or "option" or "delay" or "timeout"));
}
