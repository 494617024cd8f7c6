using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Quorate.Executor.Core.Agents;
using Quorate.Model;
using Quorate.Model.Resources;

namespace Quorate.Executor.Service.Operations;

/// <summary>Makes HTTP and TCP checks within this process. Each uses a new connection, as a new client would.</summary>
internal static class RequestProbe
{
    private const int BodyBytesMax = 16_384;
    private const int ExcerptLength = 120;

    private static readonly Lazy<HttpMessageInvoker> Client = new(CreateClient);

    /// <summary>False for a run that needs an agent.</summary>
    public static bool Handles(AgentInvocation run) => RequestCheck.IsLabel(run.Resource) && CheckOf(run) is not { Http: null, Tcp: null };

    public static async Task<AgentResult> RunAsync(AgentInvocation run, CancellationToken cancellation)
    {
        (RequestCheck check, long began) = (CheckOf(run), Stopwatch.GetTimestamp());
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(check.Timeout);
        (string? fault, bool hasResponse) = (null, false);
        try
        {
            if (check.Tcp is { } address)
            {
                using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(address.IdnHost, address.Port, limit.Token);
            }
            else
            {
                using HttpRequestMessage request = RequestOf(check);
                using HttpResponseMessage response = await Client.Value.SendAsync(request, limit.Token);
                hasResponse = true;
                fault = await FaultOfAsync(check, response, limit.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            fault = $"did not respond within {check.Timeout.TotalSeconds:0} s";
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or IOException or ArgumentException)
        {
            fault = $"failed: {failure.GetBaseException().Message}";
        }

        // The query can hold a secret.
        string target = check.Http is { } url ? $"GET {url.GetLeftPart(UriPartial.Path)}" : $"the connection to {check.Tcp?.Authority}";
        return new()
        {
            End = AgentEnd.Exited,
            ExitCode = fault is null ? (int)OcfExitCode.Success
                : hasResponse ? (int)OcfExitCode.GenericError : RequestCheck.NoResponseExitCode,
            Reason = fault is null ? "" : $"{target} {fault}",
            DurationMilliseconds = (long)Stopwatch.GetElapsedTime(began).TotalMilliseconds,
        };
    }

    private static RequestCheck CheckOf(AgentInvocation run) => new(name => run.Environment.GetValueOrDefault($"OCF_RESKEY_{name}"));

    private static HttpRequestMessage RequestOf(RequestCheck check)
    {
        HttpRequestMessage request = new(HttpMethod.Get, check.Http) { Headers = { ConnectionClose = true } };
        request.Headers.UserAgent.ParseAdd("quorate-check");
        if (check.Host is { } host)
        {
            request.Headers.TryAddWithoutValidation("Host", host);
        }

        return request;
    }

    private static async Task<string?> FaultOfAsync(RequestCheck check, HttpResponseMessage response, CancellationToken limit)
    {
        int status = (int)response.StatusCode;
        bool isExpected = check.Status is { } expected ? status == expected : status is >= 200 and < 400;
        if (isExpected && check.ExpectedText is null)
        {
            return null;
        }

        byte[] bytes = new byte[BodyBytesMax];
        await using Stream content = await response.Content.ReadAsStreamAsync(limit);
        string body = Encoding.UTF8.GetString(bytes, 0, await content.ReadAtLeastAsync(bytes, bytes.Length, false, limit));
        string excerpt = body.Length == 0 ? "" : $": {PlainText.Shorten(PlainText.Line(body).Trim(), ExcerptLength)}";
        return isExpected && body.Contains(check.ExpectedText ?? "", StringComparison.Ordinal) ? null
            : $"returned {status}{(isExpected ? " without the expected text" : "")}{excerpt}";
    }

    [SuppressMessage("Security", "CA5359", Justification = "A restart repairs no certificate, so one that is invalid fails no service.")]
    private static HttpMessageInvoker CreateClient() => new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        PooledConnectionLifetime = TimeSpan.Zero,
        SslOptions =
        {
            RemoteCertificateValidationCallback = static (_, _, _, _) => true,

            // The chain is built even though its result is ignored. By default, that downloads issuers and revocation lists.
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            CertificateChainPolicy = new()
            {
                DisableCertificateDownloads = true,
                RevocationMode = X509RevocationMode.NoCheck,
                TrustMode = X509ChainTrustMode.CustomRootTrust,
            },
        },
    });
}
