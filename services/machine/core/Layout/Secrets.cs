using System.Security.Cryptography;
using System.Text;

namespace Quorate.Machine.Core.Layout;

/// <summary>The secrets that only servers hold.</summary>
/// <param name="AuthorityKey">The certificate authority's private key, in PEM.</param>
/// <param name="Seed">The source of passwords and of the key for join tokens.</param>
/// <param name="Database">The connection string of an existing database.</param>
/// <param name="Management">The management URL of an existing broker, with credentials.</param>
internal sealed record Secrets(string AuthorityKey, string Seed, string? Database, string? Management)
{
    /// <summary>The key of the authority that a rotation is about to use.</summary>
    public string? NextAuthorityKey { get; init; }

    /// <summary>The seed before the first rotation, or a new one after a restore.</summary>
    public string? FirstSeed { get; init; }

    /// <summary>A secret in hexadecimal digits. Installed clusters depend on the purposes, so never rename one.</summary>
    public static string Derive(string seed, string purpose) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(seed), Encoding.UTF8.GetBytes(purpose)));

    public static bool AreEqual(string first, string second) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(first), Encoding.UTF8.GetBytes(second));

    public string For(string purpose) => Derive(Seed, purpose);

    /// <summary>A value by which the members of an engine know each other. It opens nothing without a certificate, and is kept.</summary>
    public string Identity(string purpose) => Derive(FirstSeed ?? Seed, purpose);
}
