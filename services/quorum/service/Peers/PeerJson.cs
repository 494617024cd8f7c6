using System.Text.Json.Serialization;
using Quorate.Quorum.Core.Peers;
using Quorate.Quorum.Core.Witnesses;

namespace Quorate.Quorum.Service.Peers;

/// <summary>The HTTP bodies that are not in the contracts.</summary>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(Briefing))]
[JsonSerializable(typeof(PeerReport))]
internal sealed partial class PeerJson : JsonSerializerContext;
