using System.Data.Common;

namespace Quorate.Hosting.Sql;

/// <summary>A statement and what it runs with.</summary>
/// <param name="text">The SQL text.</param>
/// <param name="parameters"><see cref="DynamicParameters"/>, or an object whose properties are the values.</param>
/// <param name="transaction">The connection's open transaction.</param>
/// <param name="commandTimeout">In seconds; null for that of the connection.</param>
/// <param name="cancellationToken">Cancels the statement.</param>
internal sealed class CommandDefinition(
    string text, object? parameters = null, DbTransaction? transaction = null, int? commandTimeout = null,
    CancellationToken cancellationToken = default)
{
    public CancellationToken Cancellation => cancellationToken;

    public DbCommand CreateCommand(DbConnection connection)
    {
        DbCommand command = connection.CreateCommand();
        (command.CommandText, command.Transaction) = (text, transaction);
        if (commandTimeout is { } seconds)
        {
            command.CommandTimeout = seconds;
        }
        if (parameters is not null)
        {
            (parameters as DynamicParameters ?? DynamicParameters.Of(parameters, text)).AddTo(command);
        }
        return command;
    }
}
