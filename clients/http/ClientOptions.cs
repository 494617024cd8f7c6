using System.Security.Cryptography.X509Certificates;

namespace Quorate.Client;

/// <summary>The options that the HTTP client and the bus client share. A timeout can be up to 24 days.</summary>
public abstract class ClientOptions
{
    /// <summary>How long one scheduler or broker may take to respond before the next one is tried. The default is 10 s.</summary>
    public TimeSpan RequestTimeout { get; init => field = Timeouts.Positive(value); } = TimeSpan.FromSeconds(10);

    /// <summary>For how long a request is repeated while the cluster is unavailable. The default is 30 s; zero disables retries.</summary>
    public TimeSpan RetryTimeout { get; init => field = Timeouts.NotNegative(value); } = TimeSpan.FromSeconds(30);

    /// <summary>How long to wait for the result of a command, including retries. The default is 5 minutes.</summary>
    public TimeSpan CommandTimeout { get; init => field = Timeouts.Positive(value); } = TimeSpan.FromMinutes(5);

    /// <summary>The only certificate authority to trust, such as <c>/etc/quorate/trust/ca.pem</c>. Null trusts the system's.</summary>
    public X509Certificate2? CertificateAuthority { get; init; }

    /// <summary>Called with the failure before each retry, for logging.</summary>
    public Action<ClusterUnavailableException>? OnRetry { get; init; }

    internal TimeProvider Time { get; init; } = TimeProvider.System;
}
