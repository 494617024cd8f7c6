using System.Data.Common;
using System.Text.Json;
using Quorate.Hosting.Json;

namespace Quorate.Hosting.Outbox;

/// <summary>Statements that each write many rows, sent to the database in one round trip.</summary>
public sealed class SqlBatch(UnitOfWork work)
{
    private readonly List<string> _statements = [];
    private readonly List<object> _parameters = [];
    private int _rows;

    /// <summary>Adds a statement that writes one row for each input row. Does nothing without input.</summary>
    /// <param name="statement">Reads the input from <c>{rows}</c>, a table named <c>r</c>.</param>
    /// <param name="columns">The input's column names, separated by commas. A name that ends in <c>#</c> is a number.</param>
    /// <param name="rows">The values in column order: <see cref="string"/>, <see cref="long"/> or null.</param>
    public void Add(string statement, string columns, IEnumerable<object?[]> rows)
    {
        List<object?[]> all = [.. rows];
        if (all.Count > 0)
        {
            string table = Table(columns.Split(',', StringSplitOptions.TrimEntries), all);
            _statements.Add(statement.Replace("{rows}", table, StringComparison.Ordinal));
            _rows += all.Count;
        }
    }

    /// <summary>Inserts rows in their order, as for <see cref="Add"/>, optionally with an <c>ON CONFLICT</c> clause.</summary>
    public void Insert(string table, string columns, IEnumerable<object?[]> rows, string? onConflict = null) => Add(
        $"INSERT INTO {table} ({columns.Replace("#", "", StringComparison.Ordinal)}) SELECT * FROM {{rows}}"
            + (onConflict is null ? "" : $" WHERE true ON CONFLICT {onConflict}"),
        columns,
        rows);

    /// <summary>Notifies the listeners of a channel on commit.</summary>
    public void Notify(string channel)
    {
        if (work.Dialect.Notify.Length > 0)
        {
            _statements.Add(work.Dialect.Notify.Replace("@channel", Parameter(channel), StringComparison.Ordinal));
        }
    }

    /// <summary>Runs the statements in the unit of work's transaction.</summary>
    /// <returns>False if an input row wrote nothing, as when a condition of an UPDATE failed.</returns>
    public async Task<bool> ExecuteAsync(CancellationToken cancellationToken)
    {
        if (_statements.Count == 0)
        {
            return true;
        }
        await using DbCommand command = work.Connection.CreateCommand();
        command.Transaction = work.Transaction;
        command.CommandText = string.Join(";\n", _statements);
        foreach ((int index, object value) in _parameters.Index())
        {
            DbParameter parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = ($"@p{index}", value);
            command.Parameters.Add(parameter);
        }
        return Math.Max(0, await command.ExecuteNonQueryAsync(cancellationToken)) == _rows;
    }

    /// <summary>PostgreSQL takes one array per column. SQLite has no arrays and takes one JSON document.</summary>
    private string Table(string[] columns, List<object?[]> rows)
    {
        IEnumerable<string> names = columns.Select(column => column.TrimEnd('#'));
        if (!work.Dialect.IsPostgreSql)
        {
            string values = string.Join(", ", names.Select((name, index) => $"json_extract(value, '$[{index}]') AS {name}"));
            return $"(SELECT {values} FROM json_each({Parameter(JsonSerializer.Serialize(rows, HostingJson.Default.Rows))})) AS r";
        }
        IEnumerable<string> arrays = columns.Select((column, index) => column.EndsWith('#')
            ? Parameter(rows.Select(row => (long?)row[index]).ToArray())
            : Parameter(rows.Select(row => (string?)row[index]).ToArray()));
        return $"unnest({string.Join(", ", arrays)}) AS r ({string.Join(", ", names)})";
    }

    private string Parameter(object value)
    {
        _parameters.Add(value);
        return $"@p{_parameters.Count - 1}";
    }
}
