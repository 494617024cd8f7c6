namespace Quorate.Client;

/// <summary>The options of <see cref="QuorateHttpClient"/>.</summary>
public sealed class HttpOptions : ClientOptions
{
    /// <summary>The API token; null if the cluster requires none. The cluster records the token's name as the author of commands.</summary>
    public string? Token { get; init; }

    /// <summary>The person for whom the program acts. The history shows it beside the token's name, marked as reported.</summary>
    public string? Login { get; init; }

    /// <summary>
    /// Sends the requests, for example through a proxy, and is disposed with the client. It must check certificates itself, so it
    /// excludes <see cref="ClientOptions.CertificateAuthority"/>. The default handler uses no proxy.
    /// </summary>
    public HttpMessageHandler? Handler { get; init; }

    /// <summary>The next step in the error for a missing token. The command line names its own settings.</summary>
    internal string TokenAdvice { get; init; } = $"set {nameof(HttpOptions)}.{nameof(Token)}";

    /// <summary>The next step in the error for unreachable schedulers.</summary>
    internal string AddressAdvice { get; init; } = "check the schedulers and their addresses";
}
