using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;

namespace Quorate.Tests.EndToEnd.Publishing;

/// <summary>A running quorate-witness on loopback, with TLS and tokens. Its servers are a and b, and c is a further node.</summary>
internal sealed class PublishedWitness : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly (string Role, string Name)[] Callers = [("node", "a"), ("node", "c"), ("metrics", "prometheus")];

    private readonly Process _process;
    private readonly HttpClient _client;

    private PublishedWitness(Process process, X509Certificate2 certificate)
    {
        _process = process;
        X509ChainPolicy trust = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.Add(certificate);
        _client = new(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = trust } }) { Timeout = Timeout };
    }

    public static async Task<PublishedWitness> StartAsync(string program, string directory)
    {
        X509Certificate2 certificate = WriteCertificate($"{directory}/server.pem");
        await File.WriteAllLinesAsync($"{directory}/tokens", Callers.Select(caller =>
            $"{caller.Role} {caller.Name} {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"token-of-{caller.Name}")))}"));
        ProcessStartInfo start = new(program) { RedirectStandardOutput = true };
        start.Environment["Quorate__IsWitness"] = "true";
        start.Environment["Quorate__Replica"] = "quorum-w";
        start.Environment["Quorate__Urls"] = "https://127.0.0.1:0";
        start.Environment["Quorate__QuorumUrls"] = "https://a:8081,https://b:8081";
        start.Environment["Quorate__CertificateFile"] = $"{directory}/server.pem";
        start.Environment["Quorate__TokensFile"] = $"{directory}/tokens";
        start.Environment["Quorate__StateDirectory"] = directory;
        start.Environment["Quorate__RideThroughSeconds"] = "60";
        PublishedWitness witness = new(Process.Start(start) ?? throw new InvalidOperationException($"cannot start {program}"), certificate);
        try
        {
            witness._client.BaseAddress = await witness.ReadAddressAsync().WaitAsync(Timeout);
            return witness;
        }
        catch
        {
            await witness.DisposeAsync();
            throw;
        }
    }

    /// <summary>Sends GET, or POST if there is a body.</summary>
    public async Task<(HttpStatusCode Status, string Body)> AskAsync(string route, string? caller = null, string? body = null)
    {
        using HttpRequestMessage request = new(body is null ? HttpMethod.Get : HttpMethod.Post, route);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        request.Headers.Authorization = caller is null ? null : new("Bearer", $"token-of-{caller}");
        using HttpResponseMessage response = await _client.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Ends it as systemd does.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> StopAsync()
    {
        using Process signal = Process.Start("/bin/sh", ["-c", $"kill -TERM {_process.Id}"]);
        await _process.WaitForExitAsync().WaitAsync(Timeout);
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private static X509Certificate2 WriteCertificate(string path)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=w", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        File.WriteAllText(path, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        return certificate;
    }

    private async Task<Uri> ReadAddressAsync()
    {
        StringBuilder log = new();
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            log.AppendLine(line);
            if (Regex.Match(line, @"Now listening on: (\S+)") is { Success: true } found)
            {
                return new(found.Groups[1].Value);
            }
        }

        throw new InvalidOperationException($"the witness ended before it listened:\n{log}");
    }
}
