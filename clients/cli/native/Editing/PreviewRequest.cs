using System.Net;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Contracts.Views;
using Quorate.Model.Configuration;

namespace Quorate.Cli.Editing;

/// <summary>Asks the cluster for the effect of an edit.</summary>
internal static class PreviewRequest
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>The preview; null from a scheduler of release 0.1.0.</summary>
    /// <exception cref="NoAnswerException">No scheduler returned a preview.</exception>
    public static async Task<ConfigurationPreview?> SendAsync(ClusterApi api, string text, int baseVersion, CancellationToken cancellation)
    {
        byte[] request = JsonSerializer.SerializeToUtf8Bytes(
            new ConfigurationEditRequest { Text = text, BaseVersion = baseVersion }, EditingJson.Default.ConfigurationEditRequest);
        using HttpResponseMessage response = await api.SendAsync(HttpMethod.Post, "api/config/preview", request, Timeout, cancellation);
        string body = await response.Content.ReadAsStringAsync(cancellation);
        return response.StatusCode switch
        {
            HttpStatusCode.OK => ClusterApi.Read(body, EditingJson.Default.ConfigurationPreview, response),
            HttpStatusCode.NotFound => null,
            _ => throw ClusterApi.Unexpected(response, body),
        };
    }

    /// <summary>The findings that came from the nodes. The client finds all others itself.</summary>
    public static IEnumerable<ConfigProblem> NodeFindings(ConfigurationPreview? preview) =>
        from finding in preview?.Findings ?? []
        where finding.Code is ProblemCode.ResourceNotInstalled or ProblemCode.ResourceNotChecked or ProblemCode.UnitHasCopies
        select new ConfigProblem(ConfigSeverity.Warning, finding.Code, finding.Line, finding.Text);
}
