using Microsoft.Data.Sqlite;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;

namespace Quorate.Tests.Integration.Outages;

/// <summary>The bus classifies these errors without a reference to the driver, so the compiler would not notice a change in it.</summary>
public sealed class When_SQLite_fails
{
    [Theory]
    [InlineData("syntax error", 1, false, false)]
    [InlineData("database is locked", 5, true, false)]
    [InlineData("database or disk is full", 13, false, true)]
    public void The_result_code_decides_whether_a_message_is_retried(string text, int code, bool isConflict, bool isOutage)
    {
        SqliteException failure = new(text, code);

        Assert.Equal((isConflict, isOutage), (Conflicts.IsConflict(failure), DatabaseOutage.Is(failure)));
    }
}
