using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Quorate.Hosting.Sql;

/// <summary>Makes values of the rows of one result.</summary>
/// <remarks>
/// A single value is read from the first column. A tuple or positional record takes the columns in their order. Any other class has a
/// settable property for each column that it wants, whose name is the column's without underscores; NULL leaves it unchanged.
/// </remarks>
internal static class RowReader
{
    public const DynamicallyAccessedMemberTypes Members =
        DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.PublicProperties;

    public static T ValueOf<T>(object? stored) => SqlValues.FromStored(stored, typeof(T)) is { } value ? (T)value : default!; // for NULL

    public static Func<T> For<[DynamicallyAccessedMembers(Members)] T>(DbDataReader reader)
    {
        if (SqlValues.DbTypeOf(typeof(T)) is not null)
        {
            return () => ValueOf<T>(reader.GetValue(0));
        }

        ConstructorInfo constructor = typeof(T).GetConstructors().Single();
        if (constructor.GetParameters() is [_, ..] parameters)
        {
            return () => (T)constructor.Invoke(
                [.. parameters.Select((parameter, column) => SqlValues.FromStored(reader.GetValue(column), parameter.ParameterType))]);
        }

        PropertyInfo[] all = typeof(T).GetProperties();
        PropertyInfo?[] properties = new PropertyInfo?[reader.FieldCount];
        for (int column = 0; column < properties.Length; column++)
        {
            string name = reader.GetName(column).Replace("_", "", StringComparison.Ordinal);
            properties[column] = Array.Find(all, property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase));
        }
        return () =>
        {
            object row = constructor.Invoke(null);
            foreach ((int column, PropertyInfo? property) in properties.Index())
            {
                if (property is not null && SqlValues.FromStored(reader.GetValue(column), property.PropertyType) is { } value)
                {
                    property.SetValue(row, value);
                }
            }
            return (T)row;
        };
    }
}
