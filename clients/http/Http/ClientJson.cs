using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Client.Http;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ClusterView))]
[JsonSerializable(typeof(CommandPreview))]
[JsonSerializable(typeof(IReadOnlyList<TransitionView>))]
[JsonSerializable(typeof(IReadOnlyList<OperationView>))]
[JsonSerializable(typeof(IReadOnlyList<EventView>))]
[JsonSerializable(typeof(IReadOnlyList<ConfigurationView>))]
[JsonSerializable(typeof(RolloutView))]
[JsonSerializable(typeof(ApplyConfiguration))]
[JsonSerializable(typeof(AcceptArbiter))]
[JsonSerializable(typeof(StartRoll))]
[JsonSerializable(typeof(CommandRequest))]
[JsonSerializable(typeof(CommandReply))]
internal sealed partial class ClientJson : JsonSerializerContext;
