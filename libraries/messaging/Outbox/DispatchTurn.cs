using System.Data.Common;
using Dapper;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;

namespace Quorate.Hosting.Outbox;

/// <summary>The turn to send the rows of one table: one replica has it at a time, and nobody asks for it while there is nothing to send.</summary>
/// <param name="database">Where the table is.</param>
/// <param name="bus">Nothing is sent while it is away.</param>
/// <param name="table">Its name.</param>
/// <param name="waiting">The condition under which a row waits.</param>
internal sealed class DispatchTurn(IDatabase database, BusConnection bus, string table, string waiting)
{
    public string Table => table;

    /// <summary>True if the last check found the table empty.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>Set when rows were just written, which makes the check unnecessary.</summary>
    public bool ExpectsRows { get; set; }

    /// <summary>True while there is something to send and somebody to send it to.</summary>
    public async Task<bool> IsWorthwhileAsync(CancellationToken cancellationToken)
    {
        IsIdle = false;
        if (!bus.IsReady || ExpectsRows)
        {
            return bus.IsReady;
        }
        await using DbConnection connection = await database.OpenAsync(cancellationToken);
        IsIdle = await connection.ExecuteScalarAsync<int>($"SELECT 1 FROM {table} WHERE {waiting} LIMIT 1") == 0;
        return !IsIdle;
    }

    /// <summary>Takes the turn until the transaction ends; null when another replica has it.</summary>
    public Task<DatabaseTransaction?> TryTakeAsync(CancellationToken cancellationToken) =>
        database.TryBeginExclusiveAsync($"dispatch {table}", cancellationToken);
}
