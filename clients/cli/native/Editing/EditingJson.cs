using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Editing;

/// <summary>The JSON types of the editing and agent commands.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, WriteIndented = true)]
[JsonSerializable(typeof(ConfigurationEditRequest))]
[JsonSerializable(typeof(ConfigurationPreview))]
[JsonSerializable(typeof(RolloutView))]
[JsonSerializable(typeof(AgentsView))]
[JsonSerializable(typeof(AgentView[]))]
internal sealed partial class EditingJson : JsonSerializerContext;
