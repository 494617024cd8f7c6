using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;

namespace Quorate.Cli.Editing;

/// <summary>Asks the cluster for the effect of an edit.</summary>
internal static class PreviewRequest
{
    /// <exception cref="NoAnswerException">No scheduler returned a preview.</exception>
    public static Task<ConfigurationPreview> SendAsync(ClusterApi api, string text, int baseVersion, CancellationToken cancellation)
    {
        byte[] request = JsonSerializer.SerializeToUtf8Bytes(
            new ConfigurationEditRequest { Text = text, BaseVersion = baseVersion }, EditingJson.Default.ConfigurationEditRequest);
        return api.RequestAsync(HttpMethod.Post, "api/config/preview", request, EditingJson.Default.ConfigurationPreview, cancellation);
    }

    /// <summary>The errors, and the warnings that the edit introduces.</summary>
    public static IEnumerable<ConfigProblem> NewFindings(ConfigurationPreview preview) =>
        from finding in preview.Findings
        where finding.IsNew || finding.Severity == "error"
        select new ConfigProblem(
            finding.Severity == "error" ? ConfigSeverity.Error : ConfigSeverity.Warning, finding.Code, finding.Line, finding.Text);
}
