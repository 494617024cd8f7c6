using System.Buffers.Text;
using System.Globalization;

namespace Quorate.Machine.Core.Layout;

/// <summary>Lets machines join until it expires. It is signed, so servers store nothing about it.</summary>
/// <param name="Server">The server to contact.</param>
/// <param name="Expires">Unix time in seconds, by that server's clock.</param>
/// <param name="Fingerprint">Identifies that server's certificate, before the joining machine knows the authority.</param>
/// <param name="Signature">Covers the other fields.</param>
internal sealed record JoinToken(string Server, long Expires, string Fingerprint, string Signature)
{
    private const int HashCharacters = 43;

    public static JoinToken Issue(Secrets secrets, string server, string fingerprint, DateTimeOffset expires)
    {
        JoinToken unsigned = new(server, expires.ToUnixTimeSeconds(), fingerprint, "");
        return unsigned with { Signature = unsigned.Sign(secrets) };
    }

    public static JoinToken Parse(string text) =>
        text.Trim().Split(':') is [var server, var time, { Length: HashCharacters } fingerprint, { Length: HashCharacters } signature]
        && Uri.CheckHostName(server) != UriHostNameType.Unknown
        && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out long expires)
            ? new(server, expires, fingerprint, signature)
            : throw new SetupException("the join token is incomplete or malformed. To get one, run on a server: quorate node token");

    public void Verify(Secrets secrets, DateTimeOffset now)
    {
        string? problem = !Secrets.AreEqual(Signature, Sign(secrets)) ? "is not valid for this cluster"
            : now.ToUnixTimeSeconds() >= Expires ? "has expired" : null;
        if (problem is not null)
        {
            throw new SetupException($"the join token {problem}. To get a new one, run on a server: quorate node token");
        }
    }

    /// <summary>Binds the token to one certificate, so that a renewal revokes it.</summary>
    public void VerifyIssuer(string fingerprint)
    {
        if (fingerprint != Fingerprint)
        {
            throw new SetupException("the join token was issued with another certificate. To get a new one, run: quorate node token");
        }
    }

    public override string ToString() => $"{Server}:{Expires}:{Fingerprint}:{Signature}";

    private string Sign(Secrets secrets) =>
        Base64Url.EncodeToString(Convert.FromHexString(secrets.For($"join {Server} {Expires} {Fingerprint}")));
}
