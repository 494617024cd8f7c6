using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Tests.Simulation.Edits;

/// <summary>A service as an edit sees it.</summary>
/// <param name="Settings">Its name, domain and policies. The tree is ignored.</param>
/// <param name="Resources">Labels, such as <c>ip:10.0.0.1</c> for an address and <c>ocf:d1</c> for a daemon. A guest has none.</param>
/// <param name="HasNfsLock">An attribute of the service itself, whose change restarts the whole service.</param>
internal sealed record ServiceOutline(ServiceDefinition Settings, ImmutableArray<string> Resources, bool HasNfsLock = false)
{
    private const string Actions = """<action name="status" depth="*" interval="2" timeout="2"/><action name="stop" timeout="2"/>""";

    public ServiceName Name => Settings.Name;

    public bool IsGuest => RandomConfiguration.IsGuest(Name);

    /// <summary>Its element in <c>cluster.conf</c>.</summary>
    public string Element => IsGuest
        ? $"""<vm name="{Name.Name}" xmlfile="/{Name.Name}.xml">{Actions}</vm>"""
        : $"""<service name="{Name.Name}" nfslock="{(HasNfsLock ? 1 : 0)}">{string.Concat(Resources.Select(ElementOf))}</service>""";

    public static ServiceOutline Of(ServiceDefinition service) => new(
        service, [.. service.Tree.Children.Select(child => child.Label)], service.Tree.Attributes.GetValueOrDefault("nfslock") == "1");

    /// <summary>What a resource occupies. An address is the same with any prefix length.</summary>
    public static string HoldingOf(string resource) => resource.Split('/')[0];

    public override string ToString() => IsGuest ? $"{Name}" : $"{Name} ({string.Join(' ', Resources)})";

    private static string ElementOf(string resource) => resource.Split(':') switch
    {
        ["ip", var address] => $"""<ip address="{address}">{Actions}</ip>""",
        ["ocf", var name] => $"""<ocf name="{name}" agent="test:Thing" instance="{name}">{Actions}</ocf>""",
        _ => throw new ArgumentException($"{resource} is neither an address nor a daemon", nameof(resource)),
    };
}
