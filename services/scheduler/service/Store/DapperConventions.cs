using System.Data;
using System.Runtime.CompilerServices;
using Dapper;
using Quorate.Contracts;
using Quorate.Hosting.Sql;

namespace Quorate.Scheduler.Service.Store;

/// <summary>
/// Teaches Dapper the conventions of <see cref="SqlValues"/>. Dapper keeps its handlers per process; setting the same ones again
/// changes nothing. Row types have settable properties: a positional record does not map, since SQLite hands every integer out as long.
/// </summary>
internal static class DapperConventions
{
    [ModuleInitializer]
    internal static void Apply()
    {
        DefaultTypeMap.MatchNamesWithUnderscores = true;
        Add<DateTimeOffset>();
        Add<Guid>();
        Add<NodeName>();
        Add<ServiceName>();
        Add<Incarnation>();
    }

    private static void Add<T>() where T : struct
    {
        SqlMapper.RemoveTypeMap(typeof(T));
        SqlMapper.RemoveTypeMap(typeof(T?));
        SqlMapper.AddTypeHandler(new Handler<T>(SqlValues.DbTypeOf(typeof(T)) ?? DbType.Object));
    }

    private sealed class Handler<T>(DbType type) : SqlMapper.TypeHandler<T> where T : struct
    {
        public override void SetValue(IDbDataParameter parameter, T value) =>
            (parameter.DbType, parameter.Value) = (type, SqlValues.ToStored(value));

        public override T Parse(object value) => RowReader.ValueOf<T>(value);
    }
}
