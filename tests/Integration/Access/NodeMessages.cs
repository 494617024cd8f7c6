using System.Reflection;
using System.Runtime.CompilerServices;
using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Tests.Integration.Access;

/// <summary>Makes a message of any type that names one node, and has little else.</summary>
internal static class NodeMessages
{
    public static object Of(Type type, string node)
    {
        object message = RuntimeHelpers.GetUninitializedObject(type);
        foreach (PropertyInfo property in type.GetProperties().Where(property => property.CanWrite))
        {
            Type kind = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
            object? value = kind == typeof(NodeName) ? new NodeName(node)
                : kind == typeof(Incarnation) ? new Incarnation("a")
                : kind == typeof(ServiceName) ? new ServiceName("service:web")
                : kind.IsEnum ? Enum.GetValues(kind).GetValue(0)
                : property.Name == nameof(MessageRaised.Component) ? "executor" : null;
            property.SetValue(message, value);
        }

        return message;
    }
}
