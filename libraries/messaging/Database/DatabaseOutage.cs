using System.Data.Common;

namespace Quorate.Hosting.Database;

/// <summary>Which failures say that the database as a whole is away, whoever asks and whatever for. They pass by themselves.</summary>
internal static class DatabaseOutage
{
    private const int SqliteReadOnly = 8;
    private const int SqliteInputOutput = 10;
    private const int SqliteFull = 13;
    private const int SqliteCannotOpen = 14;

    /// <summary>
    /// Classes of SQLSTATE: no connection (08), nobody is let in (28, 3D, 55000), no memory, disk or connections left (53), the server
    /// stops or starts (57P), its system fails it (58), and a standby that was not promoted yet (25006).
    /// </summary>
    private static readonly string[] States =
    [
        "08", "28", "3D", "55000", "53", "57P", "58", "25006",
    ];

    /// <summary>True for the failures that a stopping or starting server causes, including a broken connection.</summary>
    public static bool IsShutdown(DbException failure) =>
        failure.SqlState is "57P01" or "57P03" || failure.InnerException is IOException;

    /// <summary>True when the statement failed for a reason that is not its own.</summary>
    public static bool Is(Exception failure) => failure switch
    {
        DbException { SqlState: { } reported } => Array.Exists(States, state => reported.StartsWith(state, StringComparison.Ordinal)),
        DbException sqlite when SqliteError.CodeOf(sqlite) is { } code =>
            code is SqliteReadOnly or SqliteInputOutput or SqliteFull or SqliteCannotOpen,
        // Without an answer of the server: no connection, a broken one, or none free in the pool.
        DbException => true,
        // Reached, but nothing may be stored in it until somebody has put its settings right (rule S14).
        DatabaseForgetsException => true,
        _ => failure.InnerException is { } inner && Is(inner),
    };
}
