using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Executor.Core.Operations;

namespace Quorate.Executor.Service;

/// <summary>The executor's operation files.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(TakenOperation))]
internal sealed partial class ExecutorJson : JsonSerializerContext;
