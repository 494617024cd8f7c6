using System.Xml.Linq;
using Quorate.Cli.Import.Cib;
using Quorate.Model.Fencing;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Converts one resource of the class <c>stonith</c>.</summary>
internal sealed class FenceDevice
{
    /// <summary>Agents that control the one machine at their address, whatever node they are asked to fence.</summary>
    private static readonly string[] OfOneMachine =
    [
        "fence_ipmi", "fence_ilo", "fence_idrac", "fence_drac", "fence_imm", "fence_redfish", "fence_amt", "fence_rsa", "fence_rsb",
        "fence_alom", "fence_irmc", "fence_rcd_serial",
    ];

    private static readonly Dictionary<string, string> IpmiOptions = new(StringComparer.Ordinal)
    {
        ["ipaddr"] = "ip", ["userid"] = "username", ["passwd"] = "password", ["priv"] = "privlvl",
    };

    private readonly Primitive _primitive;
    private readonly Options _parameters;
    private readonly Dictionary<string, string> _ports;

    public FenceDevice(Primitive primitive)
    {
        _primitive = primitive;
        bool isIpmi = primitive.Type == "external/ipmi" && primitive.Parameters["passwd_method"] is null or "param";
        Agent = isIpmi ? "fence_ipmilan" : primitive.Type;
        _parameters = isIpmi ? new(primitive.Parameters.Pairs.Select(FromIpmi).OfType<NamedValue>()) : primitive.Parameters;
        _ports = MapOf(_parameters["pcmk_host_map"]);
    }

    public string Id => _primitive.Id;

    public string Agent { get; }

    /// <summary>True for a device that Pacemaker does not use.</summary>
    public bool IsStopped => _primitive.TargetRole == Role.Stopped;

    public bool NeedsUnfencing => _primitive.Meta["provides"] == "unfencing" || Agent is "fence_scsi" or "fence_mpath";

    /// <summary>True if asking it for another node would switch the wrong machine.</summary>
    public bool HasOneTarget => FixedPort is not null
        || (ControlsOneMachine && (_ports.Count == 0 || _parameters.Find("ip", "ipaddr") is not null));

    public bool CutsPower => FenceClassifier.MayCutPower(Agent);

    public string? FixedPort => _parameters.Find("plug", "port")?.Value;

    /// <summary>The nodes that the configuration lists; empty if Pacemaker asks the device.</summary>
    public IEnumerable<string> Hosts => [.. _ports.Keys, .. Words(_parameters["pcmk_host_list"], " \t\r\n,;")];

    /// <summary>Why no node may use it; null if they may.</summary>
    public string? Obstacle => _primitive.Defect ?? Agent switch
    {
        "fence_sbd" or "external/sbd" => "the sbd daemon stops with Corosync, and a message that nobody reads would count as fencing; "
            + "Quorate uses the watchdog itself",
        "fence_watchdog" => "Quorate uses the watchdog itself",
        _ when !Agent.StartsWith("fence_", StringComparison.Ordinal) || Agent.Contains('/') =>
            $"{Agent} is a plug-in of Heartbeat, not a fence agent",
        _ => AgentOptions.Select(option =>
            option.Value == "lrm://" ? $"{option.Name} is kept by cibsecret; run cibsecret unstash, and import again"
            : !CibText.IsAttributeName(option.Name) || option.Name is "name" or "agent"
            ? $"a device cannot have an option named {option.Name}"
            : null).FirstOrDefault(reason => reason is not null),
    };

    /// <summary>True if the output defines it. A device with an obstacle can be defined for the operator to add.</summary>
    public bool IsDefined => Obstacle is null || (Agent == "fence_sbd" && AgentOptions.All(option => CibText.IsAttributeName(option.Name)));

    private bool ControlsOneMachine =>
        Agent != "fence_ilo_moonshot" && OfOneMachine.Any(prefix => Agent.StartsWith(prefix, StringComparison.Ordinal));

    private IEnumerable<NamedValue> AgentOptions =>
        _parameters.Pairs.Where(option => !option.Name.StartsWith("pcmk_", StringComparison.Ordinal)
        && option.Name is not ("action" or "option" or "delay" or "priority" or "provides" or "stonith-timeout"));

    /// <param name="staysOff">True if the cluster leaves fenced nodes off.</param>
    public XElement Definition(bool staysOff)
    {
        XElement element = new("fencedevice", new XAttribute("name", Id), new XAttribute("agent", Agent));
        foreach (NamedValue option in AgentOptions)
        {
            element.SetAttributeValue(option.Name, option.Value);
        }

        element.SetAttributeValue("action", staysOff || _parameters.Find("pcmk_reboot_action", "action")?.Value == "off" ? "off" : null);
        return element;
    }

    /// <summary>One <c>device</c> for each of the node's ports.</summary>
    public IEnumerable<XElement> Uses(string node, bool isUnfencing = false)
    {
        string argument = _parameters["pcmk_host_argument"] ?? "port";
        bool isImplied =
            ControlsOneMachine || Agent is "fence_scsi" or "fence_kdump" || Agent.StartsWith("fence_heuristics", StringComparison.Ordinal);
        bool isGiven = argument is "none" or "name" || !CibText.IsAttributeName(argument)
            || (argument is "port" or "plug" ? FixedPort : _parameters[argument]) is not null;
        string?[] ports = isGiven ? [null] : _ports.TryGetValue(node, out string? mapped) ? [.. Words(mapped, ",").DefaultIfEmpty()]
            : [isImplied ? null : node];
        string? given = _parameters["pcmk_delay_base"];
        TimeSpan delay = (CibText.Duration(_parameters["delay"]) ?? default)
            + (CibText.Duration(given?.Contains(':') == true ? MapOf(given).GetValueOrDefault(node) : given) ?? default);
        return ports.Select((port, index) => new XElement(
            "device", new XAttribute("name", Id), port is null ? null : new XAttribute(argument, port),
            isUnfencing ? new XAttribute("action", "on")
                : index == 0 && delay > TimeSpan.Zero ? new XAttribute("delay", (long)Math.Ceiling(delay.TotalSeconds)) : null));
    }

    public void ReportOptions(ImportReport report)
    {
        if (_primitive.Element.Elements().Any(part => part.Name != "instance_attributes" && part.HasElements))
        {
            report.Note(Id, "its operations and meta attributes are not used; the quorum service checks the device");
        }

        if (Agent != _primitive.Type)
        {
            report.Differs(Id, $"{_primitive.Type} is replaced by {Agent}; install that agent and test it");
        }

        if (Agent is "fence_scsi" or "fence_mpath")
        {
            report.Differs(Id, Agent == "fence_mpath" ? "the quorum replicas must run as root to use it (see fencing.md)"
                : "Quorate registers other keys than Pacemaker, and needs the disks in the option devices (see fencing.md)");
        }

        foreach (NamedValue option in _parameters.Pairs.Except(AgentOptions))
        {
            switch (option.Name, option.Value)
            {
                case ("pcmk_delay_max", _):
                    report.Differs(
                        option.Id, "a random fence delay is ignored; with two nodes, the first gets a fixed delay unless one is set");
                    break;
                case ("pcmk_reboot_action" or "action", "off" or "reboot") or ("pcmk_off_action", "off") or ("delay" or "provides", _):
                case ("pcmk_host_list" or "pcmk_host_map" or "pcmk_host_check" or "pcmk_host_argument" or "pcmk_delay_base", _):
                    break;
                case var (name, _) when name.EndsWith("action", StringComparison.Ordinal):
                    report.Differs(option.Id, $"{name} is ignored: Quorate sends off, status and on");
                    break;
                case var (name, _) when name.Split('_', '-')[^1] is "timeout" or "retries" or "limit":
                    report.Differs(option.Id, $"{name} is ignored: Quorate has its own limits and retries (see fencing.md)");
                    break;
                default:
                    report.Note(option.Id, $"{option.Name} is not used");
                    break;
            }
        }
    }

    private static NamedValue? FromIpmi(NamedValue option) => option.Name switch
    {
        "hostname" => option with { Name = "pcmk_host_list" },
        "interface" => option.Value == "lanplus" ? option with { Name = "lanplus", Value = "1" } : null,
        "passwd_method" => null,
        _ => option with { Name = IpmiOptions.GetValueOrDefault(option.Name, option.Name) },
    };

    private static string[] Words(string? text, string separators) =>
        text?.Split([.. separators], StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <summary>Reads <c>NODE:VALUE;NODE=VALUE</c>. A backslash protects the next character.</summary>
    private static Dictionary<string, string> MapOf(string? text)
    {
        const string EscapedSpace = "\0";
        Dictionary<string, string> map = new(StringComparer.OrdinalIgnoreCase);
        foreach (string entry in Words(text?.Replace("\\ ", EscapedSpace, StringComparison.Ordinal), " \t\r\n;"))
        {
            if (entry.Split([':', '='], 2) is [var node, var value])
            {
                map.TryAdd(node, value.Replace("\\", "", StringComparison.Ordinal).Replace(EscapedSpace, " ", StringComparison.Ordinal));
            }
        }

        return map;
    }
}
