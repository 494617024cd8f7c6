using System.Text.Json.Serialization;
using Quorate.Contracts.V1;

namespace Quorate.Quorum.Service.Witnesses;

/// <summary>The contracts that a witness's routes use. <c>ContractJson</c> would bring all others into the native program.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(BlockedConnection[]))]
[JsonSerializable(typeof(HeartbeatAnswer))]
[JsonSerializable(typeof(NodeHeartbeat))]
internal sealed partial class WitnessJson : JsonSerializerContext;
