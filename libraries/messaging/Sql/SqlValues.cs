using System.Data;
using System.Globalization;
using Quorate.Contracts;

namespace Quorate.Hosting.Sql;

/// <summary>Converts values to and from the column types of <see cref="Database.IDatabase"/>.</summary>
internal static class SqlValues
{
    public static object ToStored(object? value) => value switch
    {
        null => DBNull.Value,
        DateTimeOffset instant => instant.ToUnixTimeMilliseconds(),
        Guid id => id.ToString("D"),
        NodeName node => node.Value,
        ServiceName service => service.Value,
        Incarnation incarnation => incarnation.Value,
        _ => value,
    };

    /// <summary>SQLite returns every integer and Boolean as <see cref="long"/>.</summary>
    public static object? FromStored(object? stored, Type wanted) => (Nullable.GetUnderlyingType(wanted) ?? wanted) switch
    {
        _ when stored is null or DBNull => null,
        var type when type == typeof(DateTimeOffset) =>
            DateTimeOffset.FromUnixTimeMilliseconds(Convert.ToInt64(stored, CultureInfo.InvariantCulture)),
        var type when type == typeof(Guid) => Guid.ParseExact((string)stored, "D"),
        var type when type == typeof(NodeName) => NodeName.FromText((string)stored),
        var type when type == typeof(ServiceName) => ServiceName.FromText((string)stored),
        var type when type == typeof(Incarnation) => Incarnation.FromText((string)stored),
        { IsEnum: true } type => Enum.Parse(type, (string)stored, ignoreCase: true),
        var type => Convert.ChangeType(stored, type, CultureInfo.InvariantCulture),
    };

    /// <summary>Null for a type that is not stored in one column.</summary>
    public static DbType? DbTypeOf(Type declared) => (Nullable.GetUnderlyingType(declared) ?? declared) switch
    {
        var type when type == typeof(long) || type == typeof(DateTimeOffset) => DbType.Int64,
        var type when type == typeof(int) => DbType.Int32,
        var type when type == typeof(bool) => DbType.Boolean,
        var type when type == typeof(double) => DbType.Double,
        var type when type == typeof(string) || type == typeof(Guid) || type == typeof(NodeName) || type == typeof(ServiceName)
            || type == typeof(Incarnation) => DbType.String,
        _ => null,
    };
}
