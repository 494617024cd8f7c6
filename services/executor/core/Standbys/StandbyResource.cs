using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Units;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Executor.Core.Standbys;

/// <summary>A resource that may move to this node, and what it depends on here.</summary>
internal sealed record StandbyResource(ServiceDefinition Service, ResourceNode Node)
{
    /// <summary>Every package puts files into these, so they belong to no daemon.</summary>
    private static readonly string[] SharedDirectories = ["/etc/cron.d", "/etc/logrotate.d", "/etc/init.d", "/etc/default"];

    /// <summary>The unit and its parts.</summary>
    public IReadOnlyList<UnitFacts> Units { get; init; } = [];

    /// <summary>Null for another type of resource, and for a template without an instance.</summary>
    public string? Unit => AgentCall.For(Node) is { Class: AgentClass.Systemd } call && UnitName.Complete(call.Type) is var name
        && !name.Contains("@.", StringComparison.Ordinal) ? name : null;

    public IEnumerable<KnownDaemon> Daemons => Units.Select(KnownDaemon.Of).OfType<KnownDaemon>();

    /// <summary>The configured name of its unit, if that is installed and has no default verification.</summary>
    public string? PlainUnit =>
        Units is [{ Definition: not null }, ..] && Daemons.All(daemon => daemon.Verification is []) ? AgentCall.For(Node)?.Type : null;

    /// <summary>The configured command; null for the default.</summary>
    public string? Verification => IsOwn ? Node.Attributes.GetValueOrDefault("verify") : null;

    /// <summary>The mount points of its service.</summary>
    public IEnumerable<string> Storage => ResourceOrder.Start(Service.Tree).Select(InstallationRules.MountPointOf).OfType<string>();

    public IEnumerable<string> Added => Words("compare");

    public IEnumerable<string> Ignored => Words("compare_ignore");

    public IEnumerable<string> Programs =>
    [
        .. Units.SelectMany(unit => unit.Commands).Select(command => command[0]),
        .. Daemons.Select(daemon => daemon.Server).OfType<string>(),
        .. AgentCall.For(Node) is { Class: AgentClass.Lsb } script
            ? [script.Type.StartsWith('/') ? script.Type : $"/etc/init.d/{script.Type}"] : (string[])[],
    ];

    public IEnumerable<string> Definitions => Units.Select(unit => unit.Definition).OfType<string>();

    public IEnumerable<string> Users => Units.SelectMany(unit => unit.Users).Concat(Daemons.SelectMany(daemon => daemon.Users));

    /// <summary>A user's primary group usually has its name.</summary>
    public IEnumerable<string> Groups => Units.SelectMany(unit => unit.Groups).Concat(Users);

    /// <summary>An OCF agent may have parameters with the names of these attributes.</summary>
    private bool IsOwn => Node.Type.Name is "systemd" or "script";

    /// <summary>The instances of a clone do not move, and are often meant to differ.</summary>
    public static IEnumerable<StandbyResource> On(ClusterConfiguration configuration, NodeName node) =>
        from service in InstallationRules.EligibleOn(configuration, node)
        where service.InClone is null
            && configuration.Nodes.Any(other => other.Name != node && InstallationRules.IsEligible(configuration, service, other.Name))
        from resource in ResourceOrder.Start(service.Tree)
        select new StandbyResource(service, resource);

    /// <summary>The mount points of all services.</summary>
    public static string[] StorageOf(ClusterConfiguration configuration) =>
        [.. ResourcesOf(configuration).Select(InstallationRules.MountPointOf).OfType<string>()
            .Where(path => path is ['/', _, ..]).Distinct()];

    public static string[] AddressesOf(ClusterConfiguration configuration) =>
    [
        .. ResourcesOf(configuration)
            .Select(node => node.Attributes.GetValueOrDefault("address") ?? node.Attributes.GetValueOrDefault("ip"))
            .OfType<string>().Select(address => address.Split('/')[0]).Distinct(),
    ];

    /// <summary>The files and directories that may hold its configuration. Most of them do not exist.</summary>
    /// <param name="packages">The names of its packages.</param>
    public IEnumerable<string> PathsWith(IEnumerable<string> packages) =>
    [
        .. Definitions, .. Units.SelectMany(unit => unit.DropIns.Concat(unit.EnvironmentFiles)),
        .. Units.SelectMany(unit => unit.Commands).SelectMany(command => command.Skip(1)).Select(word => word.Split('=')[^1])
            .Where(word => word is ['/', 'e', 't', 'c', '/', _, ..] && !SharedDirectories.Contains(word.TrimEnd('/'))),
        .. Daemons.Any() ? Daemons.SelectMany(daemon => daemon.Paths) : packages.SelectMany(PathsNamedAfter).Except(SharedDirectories),
        .. Node.Type.Name != "ocf" && Node.Attributes.GetValueOrDefault("config_file") is ['/', ..] file ? [file] : (string[])[],
    ];

    private static IEnumerable<string> PathsNamedAfter(string package) =>
        new[] { package, package.Split('-')[0] }.SelectMany(name => new[] { $"/etc/{name}", $"/etc/{name}.conf", $"/etc/{name}.d" });

    private static IEnumerable<ResourceNode> ResourcesOf(ClusterConfiguration configuration) =>
        configuration.Services.SelectMany(service => ResourceOrder.Start(service.Tree));

    private string[] Words(string attribute) =>
        IsOwn ? Node.Attributes.GetValueOrDefault(attribute, "").Split([' ', ','], StringSplitOptions.RemoveEmptyEntries) : [];
}
