using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Client.Bus;

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(AcceptArbiter))]
[JsonSerializable(typeof(AcknowledgeFence))]
[JsonSerializable(typeof(ApplyConfiguration))]
[JsonSerializable(typeof(BanService))]
[JsonSerializable(typeof(CommandAnswered))]
[JsonSerializable(typeof(ConfirmServiceStopped))]
[JsonSerializable(typeof(ConvalesceService))]
[JsonSerializable(typeof(DisableService))]
[JsonSerializable(typeof(DrainNode))]
[JsonSerializable(typeof(EnableService))]
[JsonSerializable(typeof(FenceAttempted))]
[JsonSerializable(typeof(FenceNode))]
[JsonSerializable(typeof(FreezeService))]
[JsonSerializable(typeof(GetCluster))]
[JsonSerializable(typeof(GetHistory))]
[JsonSerializable(typeof(GetService))]
[JsonSerializable(typeof(LockServices))]
[JsonSerializable(typeof(MembershipChanged))]
[JsonSerializable(typeof(MessageRaised))]
[JsonSerializable(typeof(MigrateService))]
[JsonSerializable(typeof(QuorumDissolved))]
[JsonSerializable(typeof(QuorumFormed))]
[JsonSerializable(typeof(RelocateService))]
[JsonSerializable(typeof(RestartService))]
[JsonSerializable(typeof(ServiceTransitioned))]
[JsonSerializable(typeof(SetMaintenance))]
[JsonSerializable(typeof(StopService))]
[JsonSerializable(typeof(UnbanService))]
[JsonSerializable(typeof(UndrainNode))]
[JsonSerializable(typeof(UnfreezeService))]
[JsonSerializable(typeof(UnlockServices))]
[JsonSerializable(typeof(UnparkService))]
[JsonSerializable(typeof(ClusterView))]
[JsonSerializable(typeof(NotFound))]
[JsonSerializable(typeof(ServiceHistory))]
internal sealed partial class BusJson : JsonSerializerContext;
