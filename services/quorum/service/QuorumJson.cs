using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Contracts.V1;
using Quorate.Quorum.Core.Restraints;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Fencing;

namespace Quorate.Quorum.Service;

/// <summary>A replica's own files and columns.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ArbiterPoint))]
[JsonSerializable(typeof(DrainRequest[]))]
[JsonSerializable(typeof(FailsafeFiles.Entry[]))]
[JsonSerializable(typeof(PowerDebt[]))]
internal sealed partial class QuorumJson : JsonSerializerContext;
