using System.Collections.Immutable;
using System.Xml.Linq;
using Quorate.Cli.Import.Cib;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Decides which devices fence each node, and in which order.</summary>
internal sealed class FenceMethods
{
    private readonly CibDocument _cib;
    private readonly ImportReport _report;
    private readonly List<FenceDevice> _devices = [];
    private readonly Dictionary<FenceDevice, CibNode[]> _targets = [];
    private readonly Dictionary<CibNode, List<(string Name, FenceDevice[] Devices)>> _methods;

    public FenceMethods(CibDocument cib, ImmutableArray<CibResource> resources, Locations locations, ImportReport report)
    {
        (_cib, _report) = (cib, report);
        Primitive[] all = [.. resources.SelectMany(resource => resource.Members).Where(member => member.IsFenceDevice)];
        foreach (Primitive primitive in all)
        {
            FenceDevice device = new(primitive);
            _devices.Add(device);
            CibNode[] banned = [.. cib.ClusterNodes.Except(locations.Of(primitive.Top.Members[0]).With(locations.Of(primitive)).Possible)];
            if (IsUsed(device, isBanned: banned.Length == cib.ClusterNodes.Length))
            {
                device.ReportOptions(report);
                _targets[device] = TargetsOf(device, all.Length > 1 && banned is [var only] ? only : null);
            }
        }

        _methods = cib.ClusterNodes.ToDictionary(node => node, MethodsOf);
        foreach (XElement level in cib.Section("fencing-topology").Except(cib.ClusterNodes.SelectMany(LevelsOf)))
        {
            report.Note(Usage.Mark(level).Id(), "the level applies to no cluster node");
        }

        if (cib.IsFencingEnabled
            && _methods.Where(pair => pair.Value.Count == 0).Select(pair => pair.Key.Name).ToArray() is [_, ..] unfenced)
        {
            report.Differs(string.Join(", ", unfenced), $"no fence device is left: {WithoutDevices}");
        }
        else if (cib.IsFencingEnabled && cib.ClusterNodes.Length == 2
            && _methods.Values.Any(methods => !methods.Any(method => method.Devices.All(device => device.CutsPower))))
        {
            report.Differs(string.Join(", ", _targets.Keys.Where(device => !device.CutsPower).Select(device => device.Id)),
                "two machines take over only after a device has cut the power; add one, or a witness (see two-machines.md)");
        }
    }

    public bool CoversAllNodes => _methods.Values.All(methods => methods.Count > 0);

    /// <summary>What happens after the loss of a node that has no device.</summary>
    public string WithoutDevices => _cib.ClusterNodes.Length == 2
        ? "with two machines, a lost node's services move only after quorate fence ack, unless you add devices or a witness"
        : "a lost node's services move only after its lease has expired, and a node that cannot stop them reboots";

    public IEnumerable<XElement> Definitions()
    {
        bool staysOff = _cib.Properties.Find("fencing-action", "stonith-action")?.Value is "off" or "poweroff";
        return _devices.Where(device => device.IsDefined).Select(device => device.Definition(staysOff));
    }

    /// <summary>The <c>fence</c> and <c>unfence</c> elements of a node.</summary>
    public IEnumerable<XElement> Of(CibNode node)
    {
        XElement[] sections =
        [
            new("fence", _methods[node].Select(method =>
                new XElement("method", new XAttribute("name", method.Name), method.Devices.SelectMany(device => device.Uses(node.Name))))),
            new("unfence", _methods[node].SelectMany(method => method.Devices).Distinct().Where(device => device.NeedsUnfencing)
                .SelectMany(device => device.Uses(node.Name, isUnfencing: true))),
        ];
        return sections.Where(section => section.HasElements);
    }

    private bool IsUsed(FenceDevice device, bool isBanned)
    {
        bool isIdle = !_cib.IsFencingEnabled || device.IsStopped || isBanned;
        if (isIdle)
        {
            _report.Note(device.Id, "Pacemaker does not use this device, so no node does");
        }
        else if (device.Obstacle is { } obstacle)
        {
            _report.Differs(device.Id, $"no node uses this device: {obstacle}");
        }

        return !isIdle && device.Obstacle is null;
    }

    /// <param name="device">The device.</param>
    /// <param name="avoided">The only node on which it may not run, which is usually its target.</param>
    private CibNode[] TargetsOf(FenceDevice device, CibNode? avoided)
    {
        CibNode[] nodes = [.. _cib.ClusterNodes];
        CibNode[] named = device.Hosts.Any()
            ? [.. nodes.Where(node => device.Hosts.Contains(node.Name, StringComparer.OrdinalIgnoreCase))]
            : [.. nodes.Where(node => LevelsOf(node).Any(level => DevicesOf(level).Contains(device.Id)))];
        if (named.Length == 1 || (named.Length == 0 ? device.Hosts.Any() : !device.HasOneTarget))
        {
            return named;
        }

        CibNode? single = Array.Find(nodes, node => node.Name == device.FixedPort) ?? avoided;
        string cause = named.Length > 0 ? "it is listed for several nodes; " : "it has no pcmk_host_list or pcmk_host_map; ";
        _report.Differs(device.Id, cause + (
            single is not null ? $"it is taken to fence {single.Name} only; check this, and test it with quorate fence"
            : device.HasOneTarget ? "it controls one machine, and no node uses it because the CIB does not say which"
            : "it is taken to fence every node by its name; test this with quorate fence"));
        return single is not null ? [single] : device.HasOneTarget ? [] : nodes;
    }

    private List<(string Name, FenceDevice[] Devices)> MethodsOf(CibNode node)
    {
        FenceDevice[] able = [.. _devices.Where(device => _targets.GetValueOrDefault(device)?.Contains(node) == true)];
        XElement[] levels = LevelsOf(node);
        if (levels.Length == 0)
        {
            return [.. able.Select(device => (device.Id, new[] { device }))];
        }

        List<(string, FenceDevice[])> methods = [];
        foreach (IGrouping<int,
            XElement> level in levels.GroupBy(level => CibText.Score(level.Text("index")) ?? 0).OrderBy(level => level.Key))
        {
            string[] ids = [.. level.SelectMany(DevicesOf).Distinct()];
            if (ids.Except(able.Select(device => device.Id)).FirstOrDefault() is not { } missing)
            {
                methods.Add(($"level-{level.Key}", [.. ids.Select(id => able.First(device => device.Id == id))]));
            }
            else if (_cib.IsFencingEnabled)
            {
                _report.Differs(level.First().Id(), $"the level is left out for {node.Name}, because {missing} does not fence it");
            }
        }

        return methods;
    }

    /// <summary>Levels that name the node come before those with a pattern, and those before the ones with an attribute.</summary>
    private XElement[] LevelsOf(CibNode node)
    {
        Func<XElement, bool>[] tests =
        [
            level => node.Name.Equals(level.Text("target"), StringComparison.OrdinalIgnoreCase),
            level => level.Text("target-pattern") is { } pattern && CibText.Pattern(pattern)?.IsMatch(node.Name) == true,
            level => level.Text("target-attribute") is { } name && _cib.ValueOf(node, name) is { } value
                && value == level.Text("target-value"),
        ];
        return tests.Select(test => _cib.Section("fencing-topology").Where(test).ToArray()).FirstOrDefault(levels => levels.Length > 0)
            ?? [];
    }

    private static string[] DevicesOf(XElement level) =>
        level.Text("devices")?.Split([',', ' '], StringSplitOptions.RemoveEmptyEntries) ?? [];
}
