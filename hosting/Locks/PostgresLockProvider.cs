using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Quorate.Hosting.Database;

namespace Quorate.Hosting.Locks;

/// <summary>
/// Session advisory locks. Each held lock is one connection outside every pool, so closing it is a release that cannot fail; the
/// server closes it too when the holder has been silent for <see cref="SilenceMilliseconds"/> (frozen, cut off).
/// </summary>
internal sealed class PostgresLockProvider(IDatabase database, PostgresPool sessions, TimeProvider time) : IDistributedLockProvider
{
    private const int SilenceMilliseconds = 3000;

    private readonly LockTokens _tokens = new(database, time);

    public static PostgresLimits Limits { get; } =
        PostgresLimits.Default with { ConnectionsMax = 0, ApplicationName = "quorate lock", IdleSessionMilliseconds = SilenceMilliseconds };

    /// <inheritdoc/>
    public IDistributedLock CreateLock(string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return new PostgresLock(name, sessions, _tokens, time);
    }

    /// <summary>The advisory key of a name: the first 64 bits of its SHA-256.</summary>
    public static long KeyOf(string name) => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name)));
}
