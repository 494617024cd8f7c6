using System.Text.Json.Serialization;

namespace Quorate.Executor.Core.Clones;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    IgnoreReadOnlyProperties = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(LocalAttributes))]
internal sealed partial class AttributesJson : JsonSerializerContext;
