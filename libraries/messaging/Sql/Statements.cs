using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using static Quorate.Hosting.Sql.RowReader;

namespace Quorate.Hosting.Sql;

/// <summary>Runs SQL on an open connection. The methods are those of Dapper, which generates code and so cannot run natively.</summary>
internal static class Statements
{
    extension(DbConnection connection)
    {
        public async Task<int> ExecuteAsync(CommandDefinition statement)
        {
            await using DbCommand command = statement.CreateCommand(connection);
            return await command.ExecuteNonQueryAsync(statement.Cancellation);
        }

        public Task<int> ExecuteAsync(string sql, object? values = null, DbTransaction? transaction = null, int? commandTimeout = null) =>
            connection.ExecuteAsync(new CommandDefinition(sql, values, transaction, commandTimeout));

        /// <summary>Returns the default for NULL, and if there is no row.</summary>
        public async Task<T?> ExecuteScalarAsync<T>(CommandDefinition statement)
        {
            await using DbCommand command = statement.CreateCommand(connection);
            return ValueOf<T>(await command.ExecuteScalarAsync(statement.Cancellation));
        }

        public Task<T?> ExecuteScalarAsync<T>(string sql, object? values = null, DbTransaction? transaction = null) =>
            connection.ExecuteScalarAsync<T>(new CommandDefinition(sql, values, transaction));

        public async Task<IEnumerable<T>> QueryAsync<[DynamicallyAccessedMembers(Members)] T>(CommandDefinition statement)
        {
            await using ResultSets results = await OpenAsync(connection, statement);
            return await results.ReadAsync<T>();
        }

        public Task<IEnumerable<T>> QueryAsync<[DynamicallyAccessedMembers(Members)] T>(
            string sql, object? values = null, DbTransaction? transaction = null) =>
            connection.QueryAsync<T>(new CommandDefinition(sql, values, transaction));

        public async Task<T> QuerySingleAsync<[DynamicallyAccessedMembers(Members)] T>(CommandDefinition statement) =>
            (await connection.QueryAsync<T>(statement)).Single();

        public Task<T> QuerySingleAsync<[DynamicallyAccessedMembers(Members)] T>(
            string sql, object? values = null, DbTransaction? transaction = null, int? commandTimeout = null) =>
            connection.QuerySingleAsync<T>(new CommandDefinition(sql, values, transaction, commandTimeout));

        public async Task<T?> QuerySingleOrDefaultAsync<[DynamicallyAccessedMembers(Members)] T>(
            string sql, object? values = null, DbTransaction? transaction = null) =>
            (await connection.QueryAsync<T>(sql, values, transaction)).SingleOrDefault();

        public async Task<T?> QueryFirstOrDefaultAsync<[DynamicallyAccessedMembers(Members)] T>(
            string sql, object? values = null, DbTransaction? transaction = null) =>
            (await connection.QueryAsync<T>(sql, values, transaction)).FirstOrDefault();

        public Task<ResultSets> QueryMultipleAsync(string sql, object? values = null, DbTransaction? transaction = null) =>
            OpenAsync(connection, new CommandDefinition(sql, values, transaction));
    }

    private static async Task<ResultSets> OpenAsync(DbConnection connection, CommandDefinition statement)
    {
        DbCommand command = statement.CreateCommand(connection);
        try
        {
            return new ResultSets(command, await command.ExecuteReaderAsync(statement.Cancellation), statement.Cancellation);
        }
        catch
        {
            await command.DisposeAsync();
            throw;
        }
    }
}
