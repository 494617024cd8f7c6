using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MassTransit.Serialization;

namespace Quorate.Hosting.Json;

/// <summary>The forms in which messages are written. Types outside the contracts use reflection.</summary>
internal static class MessageJson
{
    /// <summary>MassTransit's options, with our types.</summary>
    public static JsonSerializerOptions Bus { get; } = JsonForms.Frozen(new(SystemTextJsonMessageSerializer.Options)
    {
        TypeInfoResolver = JsonTypeInfoResolver.Combine(
            ContractJson.Default, HostingJson.Default, SystemTextJsonMessageSerializer.Options.TypeInfoResolver),
    });

    /// <summary>In the outboxes, with names in PascalCase.</summary>
    public static JsonSerializerOptions Stored { get; } = JsonForms.Frozen(new() { TypeInfoResolver = Bus.TypeInfoResolver });

    public static string ToStored(object message) => JsonSerializer.Serialize(message, Stored.GetTypeInfo(message.GetType()));

    public static object? FromStored(string text, Type type) => JsonSerializer.Deserialize(text, Stored.GetTypeInfo(type));
}
