using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Contracts.V1;

namespace Quorate.Cli.Attributes;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, WriteIndented = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(NodeAttributeValue[]))]
internal sealed partial class AttributesJson : JsonSerializerContext;
