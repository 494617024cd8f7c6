using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Client;

/// <summary>Typed access to <see cref="EventView.Details"/>.</summary>
public static class EventDetails
{
    /// <summary>
    /// The event as a <see cref="ServiceTransitioned"/>, <see cref="MembershipChanged"/>, <see cref="CommandAnswered"/>,
    /// <see cref="FenceAttempted"/> or <see cref="MessageRaised"/>; null for other kinds, such as <c>gap</c>.
    /// </summary>
    public static IEvent? ToMessage(this EventView view) => view.Kind switch
    {
        "transition" => view.Details?.Deserialize(EventJson.Default.ServiceTransitioned),
        "membership" => view.Details?.Deserialize(EventJson.Default.MembershipChanged),
        "operation" => view.Details?.Deserialize(EventJson.Default.CommandAnswered),
        "fencing" => view.Details?.Deserialize(EventJson.Default.FenceAttempted),
        "message" => view.Details?.Deserialize(EventJson.Default.MessageRaised),
        _ => null,
    };
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ServiceTransitioned))]
[JsonSerializable(typeof(MembershipChanged))]
[JsonSerializable(typeof(CommandAnswered))]
[JsonSerializable(typeof(FenceAttempted))]
[JsonSerializable(typeof(MessageRaised))]
internal sealed partial class EventJson : JsonSerializerContext;
