using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Replies;
using Quorate.Hosting.Telemetry;

namespace Quorate.Hosting.Json;

/// <summary>The libraries' own documents, and the values that a header or an SQL batch can hold.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(BusPing))]
[JsonSerializable(typeof(HealthResponse))]
[JsonSerializable(typeof(ProblemDetails))]
[JsonSerializable(typeof(ReplyAddress))]
[JsonSerializable(typeof(ReplyEnvelope))]
[JsonSerializable(typeof(List<object?[]>), TypeInfoPropertyName = "Rows")]
[JsonSerializable(typeof(List<object>))]
[JsonSerializable(typeof(JsonElement))]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(double))]
internal sealed partial class HostingJson : JsonSerializerContext
{
    /// <summary>For HTTP, with names in camelCase.</summary>
    public static HostingJson Web { get; } = new(new JsonSerializerOptions(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });
}
