using Quorate.Contracts.Views;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Scheduler.Service.Configuration;

/// <summary>One version of <c>cluster.conf</c> as it is stored.</summary>
internal sealed class StoredConfiguration
{
    /// <summary>The <see cref="PublicDigest"/> of a version that 0.5.0 has stored, until a scheduler has added it.</summary>
    public const string UnknownDigest = "0000000000000000000000000000000000000000000000000000000000000000";

    public string Digest { get; set; } = "";

    /// <inheritdoc cref="ClusterConfiguration.PublicDigest"/>
    public string PublicDigest { get; set; } = UnknownDigest;

    public long Version { get; set; }

    public string Text { get; set; } = "";

    public long StoredAt { get; set; }

    public string RequestId { get; set; } = "";

    public string? Author { get; set; }

    public string? ReportedLogin { get; set; }

    /// <inheritdoc cref="ConfigurationView.Summary"/>
    public string? Summary { get; set; }

    /// <summary>Written with it, and read by SQL alone: a <see cref="ConfigurationOutline"/>.</summary>
    public string? Outline { get; set; }

    /// <summary>Reads it; null where this version of the program cannot.</summary>
    public ClusterConfiguration? Read() => ClusterConfigurationReader.Read(Text, ResourceTypeCatalog.BuiltIn).Configuration;

    /// <summary>As people and programs see it.</summary>
    public ConfigurationView View(string inForce, bool withText) => new()
    {
        Version = (int)Version,
        Digest = Digest,
        Since = DateTimeOffset.FromUnixTimeMilliseconds(StoredAt),
        RequestId = RequestId,
        Author = Author,
        ReportedLogin = ReportedLogin,
        Summary = Summary,
        IsInForce = Digest == inForce,
        Text = withText ? Text : null,
    };
}
