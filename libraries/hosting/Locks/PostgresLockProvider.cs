using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Quorate.Hosting.Database;

namespace Quorate.Hosting.Locks;

/// <summary>Session advisory locks, taken by DistributedLock.Postgres, with a fencing token for each acquisition.</summary>
internal sealed class PostgresLockProvider(IDatabase database, PostgresPool sessions, TimeProvider time) : IDistributedLockProvider
{
    private readonly LockTokens _tokens = new(database, time);

    public static PostgresLimits Limits { get; } = PostgresLimits.Default with { ApplicationName = "quorate lock" };

    /// <inheritdoc/>
    public IDistributedLock CreateLock(string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        return new PostgresLock(name, sessions, _tokens, time);
    }

    /// <summary>The advisory key of a name: the first 64 bits of its SHA-256.</summary>
    public static long KeyOf(string name) => BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name)));
}
