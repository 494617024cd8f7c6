using System.Data.Common;

namespace Quorate.Hosting.Database;

/// <summary>Reads SQLite's result code without a reference to its driver, which leaves <see cref="DbException.SqlState"/> empty.</summary>
internal static class SqliteError
{
    /// <summary>The primary result code; null for an error of another database.</summary>
    public static int? CodeOf(DbException failure) => failure.GetType().GetProperty("SqliteErrorCode")?.GetValue(failure) as int?;
}
