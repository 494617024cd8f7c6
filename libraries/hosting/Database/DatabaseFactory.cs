using Microsoft.Extensions.Logging;

namespace Quorate.Hosting.Database;

/// <summary>Opens the database that a setting names.</summary>
public static class DatabaseFactory
{
    private const string SqlitePrefix = "sqlite:";

    /// <summary>Makes the database of <c>Quorate:Database</c>: <c>sqlite:PATH</c> or a Npgsql connection string. Connects on first use.</summary>
    /// <exception cref="ArgumentException">The text is neither; the message says what is expected.</exception>
    /// <exception cref="DatabaseInUseException">SQLite: another process has the file open.</exception>
    public static IDatabase Create(string setting, TimeProvider? time = null) => Create(setting, time, logger: null);

    /// <summary>The same, with a logger for the periods in which none of several PostgreSQL servers is the primary.</summary>
    internal static IDatabase Create(string setting, TimeProvider? time, ILogger? logger, string file = "", PrimarySearch? search = null)
    {
        if (setting.StartsWith(SqlitePrefix, StringComparison.Ordinal) && setting.Length > SqlitePrefix.Length)
        {
            return new SqliteDatabase(setting[SqlitePrefix.Length..], time ?? TimeProvider.System);
        }
        return IsPostgreSql(setting)
            ? new PostgresDatabase(new(setting, file), search ?? new(new(TimeProvider.System), false), time ?? TimeProvider.System, logger)
            : throw new ArgumentException(
                // Not what was given: it may hold a password.
                "Quorate:Database must be sqlite:PATH or a connection string such as Host=db;Database=quorate;Username=quorate",
                nameof(setting));
    }

    private static bool IsPostgreSql(string setting) =>
        setting.Contains("Host=", StringComparison.OrdinalIgnoreCase) || setting.Contains("Server=", StringComparison.OrdinalIgnoreCase);
}
