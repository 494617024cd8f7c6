using System.Net;
using System.Text.Json.Serialization.Metadata;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Cli.Api;

/// <summary>The requests behind <c>status SERVICE</c>, <c>logs</c> and <c>doctor</c>.</summary>
internal static class DiagnosticsRequests
{
    private const string Unsupported = "the scheduler does not support this command; upgrade the schedulers";
    private static readonly TimeSpan DoctorTimeout = TimeSpan.FromSeconds(60);

    public static Task<ServiceResourcesView?> GetResourcesAsync(this ClusterApi api, ServiceName service, CancellationToken ct) =>
        GetAsync(api, $"{ApiPath.Of(service)}/resources", DiagnosticsJson.Default.ServiceResourcesView, ClusterApi.AnswerTimeout, ct);

    public static Task<ServiceLogsView?> GetLogsAsync(this ClusterApi api, ServiceName service, int last, CancellationToken ct) =>
        GetAsync(api, $"{ApiPath.Of(service)}/logs?last={last}", DiagnosticsJson.Default.ServiceLogsView, ClusterApi.AnswerTimeout, ct);

    public static async Task<DoctorView> GetDoctorAsync(this ClusterApi api, CancellationToken ct) =>
        await GetAsync(api, "api/doctor", DiagnosticsJson.Default.DoctorView, DoctorTimeout, ct)
        ?? throw new NoAnswerException(Unsupported);

    /// <summary>Prints the error for an unknown service, with a suggestion, and returns the exit status.</summary>
    public static async Task<int> ReportUnknownAsync(this ClusterApi api, ServiceName name, CancellationToken ct)
    {
        string hint = NameSuggestion.Hint(name.Value, (await api.GetClusterAsync(ct)).Services.Select(service => service.Name.Value));
        await Console.Error.WriteLineAsync(PlainText.Line($"quorate: there is no service {name}; quorate status lists them{hint}"));
        return ExitCode.Refused;
    }

    private static async Task<T?> GetAsync<T>(ClusterApi api, string path, JsonTypeInfo<T> shape, TimeSpan timeout, CancellationToken ct)
        where T : class
    {
        using HttpResponseMessage response = await api.SendAsync(HttpMethod.Get, path, null, timeout, ct);
        string body = await response.Content.ReadAsStringAsync(ct);
        return response.StatusCode switch
        {
            HttpStatusCode.OK => ClusterApi.Read(body, shape, response),
            HttpStatusCode.NotFound => null,
            HttpStatusCode.MethodNotAllowed => throw new NoAnswerException(Unsupported),
            _ => throw ClusterApi.Unexpected(response, body),
        };
    }
}
