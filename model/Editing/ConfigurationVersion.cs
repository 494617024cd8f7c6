namespace Quorate.Model.Editing;

/// <summary>Numbers an edited configuration.</summary>
/// <remarks>
/// An edit of version N is always N + 1. Because a scheduler accepts only a version above the active one, it refuses an edit that
/// another has overtaken. This also holds for schedulers of earlier releases.
/// </remarks>
public static class ConfigurationVersion
{
    /// <summary>Sets <c>config_version</c>. A text that is not well-formed is returned as it is, for the reader to report.</summary>
    public static string Set(string text, long version) => EditResult.Of(text, root =>
    {
        root.SetAttributeValue("config_version", version);
        return null;
    }).Text;

    /// <summary>True if two texts are equal except for <c>config_version</c>.</summary>
    public static bool IsOnlyDifference(string left, string right) => Set(left, 1) == Set(right, 1);
}
