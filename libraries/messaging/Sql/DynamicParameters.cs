using System.Data;
using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Quorate.Hosting.Sql;

/// <summary>The named values of a statement.</summary>
internal sealed class DynamicParameters
{
    private readonly List<(string Name, object? Value, DbType? Type)> _values = [];

    /// <summary>Takes the properties that the statement names.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = NativeProgram.KeepsOurAssemblies)]
    public static DynamicParameters Of(object source, string statement)
    {
        DynamicParameters parameters = new();
        foreach (PropertyInfo property in source.GetType().GetProperties())
        {
            if (statement.Contains($"@{property.Name}", StringComparison.OrdinalIgnoreCase))
            {
                parameters.Add(property.Name, property.GetValue(source), SqlValues.DbTypeOf(property.PropertyType));
            }
        }
        return parameters;
    }

    /// <summary>A value that can be null needs a <paramref name="type"/>, because PostgreSQL cannot always infer it.</summary>
    public void Add(string name, object? value, DbType? type = null) => _values.Add((name, value, type));

    public void AddTo(DbCommand command)
    {
        foreach ((string name, object? value, DbType? type) in _values)
        {
            DbParameter parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = (name, SqlValues.ToStored(value));
            if (type is { } known)
            {
                parameter.DbType = known;
            }
            command.Parameters.Add(parameter);
        }
    }
}
