using System.Text.Json;

namespace Quorate.Hosting.Json;

internal static class JsonForms
{
    /// <summary>Only read-only options cache the result of <see cref="JsonSerializerOptions.GetTypeInfo(Type)"/>.</summary>
    public static JsonSerializerOptions Frozen(JsonSerializerOptions options)
    {
        options.MakeReadOnly();
        return options;
    }
}
