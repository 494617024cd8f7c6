using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Api;

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, WriteIndented = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ServiceResourcesView))]
[JsonSerializable(typeof(ServiceLogsView))]
[JsonSerializable(typeof(DoctorView))]
[JsonSerializable(typeof(TokenView[]))]
internal sealed partial class DiagnosticsJson : JsonSerializerContext;
