using System.Security.Cryptography;
using Quorate.Client.Http;
using Quorate.Hosting.Settings;
using Quorate.Machine.Core.Layout;

namespace Quorate.Cli.Api;

/// <summary>The cluster that this machine belongs to through <c>quorate init</c> or <c>quorate join</c>.</summary>
internal static class InstalledCluster
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>True if the machine has a cluster, and neither QUORATE_API nor a lab names another.</summary>
    public static bool IsSelected()
    {
        if (!string.IsNullOrWhiteSpace(Environment.GetEnvironmentVariable(ApiAddress.Variable)) || !File.Exists(MachinePaths.AddressFile))
        {
            return false;
        }

        DirectoryInfo? place = new(ApiAddress.WorkingDirectory());
        while (place is not null && !File.Exists(Path.Combine(place.FullName, ".lab", "env")))
        {
            place = place.Parent;
        }

        return place is null;
    }

    /// <param name="token">Null uses root's token, which is sent to no other cluster.</param>
    /// <exception cref="AccessRefusedException">A file cannot be read.</exception>
    /// <exception cref="NoAnswerException">The machine stays out of the cluster.</exception>
    public static ClusterApi Connect(string? token)
    {
        if (Local.LocalSurvey.ReadExclusion() is { } exclusion)
        {
            throw new NoAnswerException($"{exclusion}");
        }

        try
        {
            Uri[] addresses = [.. SecretFile.Read(MachinePaths.AddressFile).Split(',').Select(address => new Uri(address))];
            token ??= SecretFile.Read(MachinePaths.TokenFile);
            SystemAuthorities.ReplaceWith(MachinePaths.AuthorityFile);
            SocketsHttpHandler handler = new() { ConnectTimeout = ConnectTimeout, UseProxy = false };
            handler.SslOptions.CertificateChainPolicy = HttpTransport.TrustOnly(File.ReadAllText(MachinePaths.AuthorityFile));
            return new ClusterApi(addresses, handler, token);
        }
        catch (Exception failure) when (
            failure is SettingsException or IOException or UnauthorizedAccessException or CryptographicException or UriFormatException)
        {
            string remedy = Environment.IsPrivilegedProcess ? "Run quorate node refresh" : "Run as root, or give --token-file";
            throw new AccessRefusedException($"cannot connect to this machine's cluster: {failure.Message} {remedy}", failure);
        }
    }
}
