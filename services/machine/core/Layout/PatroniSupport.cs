namespace Quorate.Machine.Core.Layout;

/// <summary>Which releases of Patroni can run a major version of PostgreSQL.</summary>
/// <remarks>Source: Patroni's release notes. An earlier release does not know the new parameters and background processes.</remarks>
internal static class PatroniSupport
{
    private static readonly (int Postgres, Version Patroni)[] Oldest =
        [(16, new(3, 0, 3)), (17, new(3, 3, 4)), (18, new(4, 0, 7)), (19, new(4, 1, 6))];

    /// <summary>Why the two do not work together; null if they do, or if a version is unknown.</summary>
    public static string? FindMismatch(string patroni, int? postgres) =>
        Version.TryParse(patroni, out Version? installed)
        && Oldest.LastOrDefault(entry => entry.Postgres <= postgres).Patroni is { } needed && installed < needed
            ? $"PostgreSQL {postgres} needs Patroni {needed} or later, but {installed} is installed" : null;
}
