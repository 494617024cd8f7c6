using System.Xml;
using System.Xml.Linq;

namespace Quorate.Model.Editing;

/// <summary>Keeps a comparison with the active configuration from confirming the guess of a secret.</summary>
internal static class SecretGuesses
{
    /// <summary>Appends <paramref name="salt"/> to each possible secret, so that it differs from the active value in any case.</summary>
    /// <remarks>Any option of a fence device can be a secret. A malformed text is returned as it is, for the reader to reject.</remarks>
    public static string Spoil(string text, string salt)
    {
        try
        {
            SourceDocument document = new(text);
            foreach (XAttribute attribute in document.Root.DescendantsAndSelf().Attributes().Where(IsSecret))
            {
                attribute.Value = SecretText.Of(attribute.Name.LocalName, attribute.Value).LastOrDefault() is { Length: > 0 } secret
                    ? attribute.Value.Replace(secret, secret + salt, StringComparison.Ordinal) : attribute.Value + salt;
            }

            return document.Save();
        }
        catch (XmlException)
        {
            return text;
        }
    }

    private static bool IsSecret(XAttribute attribute) => SecretText.Of(attribute.Name.LocalName, attribute.Value).Any()
        || (attribute.Parent?.Name.LocalName is "fencedevice" or "device"
            && attribute.Name.LocalName is not ("name" or "agent" or "action" or "option" or "delay" or "timeout"));
}
