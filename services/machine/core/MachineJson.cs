using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Core.Returning;

namespace Quorate.Machine.Core;

/// <summary>The machine service's files and messages.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, WriteIndented = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(MachineState))]
[JsonSerializable(typeof(SetupRequest))]
[JsonSerializable(typeof(SetupResponse))]
[JsonSerializable(typeof(ServerReport))]
[JsonSerializable(typeof(BrokerInspection))]
[JsonSerializable(typeof(PairState))]
[JsonSerializable(typeof(PairReport))]
[JsonSerializable(typeof(PairStatus))]
[JsonSerializable(typeof(Diagnosis))]
[JsonSerializable(typeof(Resumption[]))]
internal sealed partial class MachineJson : JsonSerializerContext
{
    public static string Write<T>(T value) => JsonSerializer.Serialize(value, typeof(T), Default);

    public static T? Read<T>(string text) => (T?)JsonSerializer.Deserialize(text, typeof(T), Default);
}
