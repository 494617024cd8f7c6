using System.Data.Common;
using System.Diagnostics.CodeAnalysis;

namespace Quorate.Hosting.Sql;

/// <summary>The results of one command, read in their order.</summary>
internal sealed class ResultSets(DbCommand command, DbDataReader reader, CancellationToken cancellation) : IAsyncDisposable
{
    /// <summary>Also moves to the next result. After the last one, this throws if the commit failed.</summary>
    public async Task<IEnumerable<T>> ReadAsync<[DynamicallyAccessedMembers(RowReader.Members)] T>()
    {
        List<T> rows = [];
        Func<T>? read = null;
        while (await reader.ReadAsync(cancellation))
        {
            rows.Add((read ??= RowReader.For<T>(reader))());
        }
        await reader.NextResultAsync(cancellation);
        return rows;
    }

    public async Task<T> ReadSingleAsync<[DynamicallyAccessedMembers(RowReader.Members)] T>() => (await ReadAsync<T>()).Single();

    public async ValueTask DisposeAsync()
    {
        await reader.DisposeAsync();
        await command.DisposeAsync();
    }
}
