using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Contracts.V1;
using Quorate.Model;
using Quorate.Model.Configuration;
using Quorate.Model.Fencing;

namespace Quorate.Quorum.Core.Fencing;

/// <summary>What has been seen of one node's power devices, and which of them may therefore fence it (rule S6).</summary>
/// <param name="Devices">The one that changed last is at the end.</param>
internal sealed record FenceEvidence(ImmutableArray<DeviceEvidence> Devices)
{
    /// <summary>Removed devices are kept, so that removing and adding one does not restore trust.</summary>
    private const int DevicesMax = 32;

    public static FenceEvidence None { get; } = new([]);

    public static FenceEvidence Parse(string? text) => string.IsNullOrEmpty(text) ? None
        : new([.. JsonSerializer.Deserialize(text, FenceEvidenceJson.Default.DeviceEvidenceArray) ?? []]);

    public string ToJson() => JsonSerializer.Serialize([.. Devices], FenceEvidenceJson.Default.DeviceEvidenceArray);

    public FenceEvidence Change(ClusterNode node, IReadOnlyCollection<string> devices, Func<DeviceEvidence, DeviceEvidence> change) => new(
        [.. Devices.Where(known => !devices.Contains(known.Device) || known.Settings != SettingsOf(node, known.Device))
            .Concat(devices.Select(name => change(Of(node, name)))).TakeLast(DevicesMax)]);

    public FenceEvidence Settle(OffReport report, BootVerdict verdict) =>
        new([.. Devices.Select(device => device.Open == report ? device.With(verdict) : device)]);

    /// <summary>The configured devices of which anything is known.</summary>
    public IEnumerable<FenceDeviceHistory> HistoryOf(ClusterNode node) => Devices.IsEmpty ? [] :
        from name in node.FenceMethods.SelectMany(method => method.Devices).Select(device => device.Name).Distinct()
        let known = Of(node, name)
        where known is not { SwitchedAt: null, RefutedAt: null, MisreportsStatus: false }
        select new FenceDeviceHistory
        {
            Device = name, SwitchedAt = known.SwitchedAt, DrilledAt = known.DrilledAt, RefutedAt = known.RefutedAt,
            MisreportsStatus = known.MisreportsStatus,
        };

    /// <summary>Marks the devices that a fence must not use. Their outlets may belong to another machine.</summary>
    /// <param name="node">As configured.</param>
    /// <param name="methods">Its classified methods.</param>
    /// <param name="isDrill">The node runs nothing. If it has refuted devices, only their methods are used, to test them.</param>
    public ImmutableArray<FenceMethod> Restrict(ClusterNode node, ImmutableArray<FenceMethod> methods, bool isDrill)
    {
        Dictionary<string, FenceDeviceHistory> history = HistoryOf(node).ToDictionary(known => known.Device);
        bool IsRefuted(FenceMethod method) => method.Devices.Any(device => history.GetValueOrDefault(device.Name)?.RefutedAt is not null);
        string? ObjectionTo(FenceMethod method, FenceDevice device) =>
            isDrill && methods.Any(IsRefuted) ? IsRefuted(method) ? null : "the drill tests another method"
            : DeviceDistrust.Of(node.Name, history.GetValueOrDefault(device.Name))?.ToString();

        return history.Count == 0 ? methods : [.. methods.Select(method => method with
        {
            Devices = [.. method.Devices.Select(device => device with { Conflict = device.Conflict ?? ObjectionTo(method, device) })],
        })];
    }

    /// <summary>A device keeps its evidence under a new name. With other options it keeps only a refutation.</summary>
    private DeviceEvidence Of(ClusterNode node, string name)
    {
        string settings = SettingsOf(node, name);
        DeviceEvidence same = Devices.LastOrDefault(each => each.Settings == settings) ?? new(name, settings);
        DeviceEvidence? newest = Devices.LastOrDefault(each => each.Settings == settings || each.Device == name);
        return same with { Device = name, RefutedAt = same.RefutedAt ?? newest?.RefutedAt };
    }

    private static string SettingsOf(ClusterNode node, string name)
    {
        IEnumerable<string> uses =
            from device in node.FenceMethods.SelectMany(method => method.Devices)
            where device.Name == name
            let options = SharedOutlets.WithoutTuning(device)
                .Where(option => option.Key is not ("login" or "username") && !SecretText.Of(option.Key, option.Value).Any())
            select $"{device.Agent}\n{string.Join('\n', options.Select(option => $"{option.Key}={option.Value}"))}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', uses.Distinct()))));
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(DeviceEvidence[]))]
internal sealed partial class FenceEvidenceJson : JsonSerializerContext;
