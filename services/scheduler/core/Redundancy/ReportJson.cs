using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorate.Scheduler.Core.Redundancy;

/// <summary>The format of the report file. A missing or null field makes the file invalid.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ServerReport))]
internal sealed partial class ReportJson : JsonSerializerContext;
