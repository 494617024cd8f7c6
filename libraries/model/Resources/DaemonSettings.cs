using System.Collections.Immutable;
using System.Globalization;

namespace Quorate.Model.Resources;

/// <summary>Derives the settings of daemon resources that are not attributes of their own. See docs/daemons.md.</summary>
internal static class DaemonSettings
{
    /// <summary>The time an agent needs beyond a configured wait, to kill the server and to report.</summary>
    private static readonly TimeSpan Reserve = TimeSpan.FromSeconds(15);

    private static readonly ImmutableArray<(string Action, string Attribute)> Waits =
    [
        ("start", "startup_wait"), ("start", "start_timeout"), ("start", "START_WAITTIME"),
        ("stop", "shutdown_wait"), ("stop", "shutdown_timeout"), ("status", "deep_probe_timeout"), ("monitor", "deep_probe_timeout"),
    ];

    /// <summary>The tree with <see cref="ResourceNode.ServiceParameters"/> set, and timeouts that cover the configured waits.</summary>
    public static ResourceNode Resolve(ResourceNode service) => Resolve(service, service);

    private static ResourceNode Resolve(ResourceNode node, ResourceNode service) => node with
    {
        Children = [.. node.Children.Select(child => Resolve(child, service))],
        Actions = Waits.Any(wait => node.Attributes.ContainsKey(wait.Attribute))
            ? [.. node.Actions.Select(action => CoveringWait(action, node))]
            : node.Actions,
        ServiceParameters =
            ParametersOf(node, service).ToImmutableSortedDictionary(StringComparer.Ordinal) is { IsEmpty: false } found ? found : null,
    };

    /// <summary>A timeout that the configuration has changed stays as it is.</summary>
    private static ResourceAction CoveringWait(ResourceAction action, ResourceNode node)
    {
        foreach ((string name, string attribute) in Waits)
        {
            if (name == action.Name && !node.Type.AcceptsAnyAttribute
                && int.TryParse(node.Attributes.GetValueOrDefault(attribute), CultureInfo.InvariantCulture, out int seconds)
                && node.Type.Actions.Any(standard => standard.Name == name && standard.Timeout == action.Timeout)
                && action.Timeout > TimeSpan.Zero && TimeSpan.FromSeconds(seconds) + Reserve > action.Timeout)
            {
                return action with { Timeout = TimeSpan.FromSeconds(seconds) + Reserve };
            }
        }

        return action;
    }

    /// <summary>Source: rgmanager's config-utils.sh and smb.sh, which read only the direct children of the service.</summary>
    private static IEnumerable<KeyValuePair<string, string>> ParametersOf(ResourceNode node, ResourceNode service)
    {
        string type = node.Type.Name;
        if (BindsToAddresses(type) && ChildrenOf(service, "ip") is [.., var last] addresses)
        {
            yield return new("service_addresses", string.Join(' ', addresses.Select(address => address.Name.Split('/')[0])));
            if (ResourceOrder.Start(service).TakeWhile(earlier => !ReferenceEquals(earlier, last)).Contains(node))
            {
                yield return new("service_addresses_pending", "1");
            }
        }

        if (type == "smb")
        {
            IEnumerable<string> lines =
                ChildrenOf(service, "fs").Select(fs => $"{fs.Name}\t{fs.Attributes.GetValueOrDefault("mountpoint")}");
            yield return new("service_file_systems", string.Join('\n', lines));
        }

        if (type == "oralistener")
        {
            // ocf:heartbeat:oralsnr requires a SID.
            ResourceNode? database =
                ResourceOrder.Start(service).FirstOrDefault(each => each.Type.Name is "orainstance" or "oracledb" or "oradg");
            yield return new("sid", (database ?? node).Name);
        }
    }

    private static bool BindsToAddresses(string type) =>
        type is "apache" or "mysql" or "postgres-8" or "named" or "openldap" or "samba" or "smb"
        || type.StartsWith("tomcat-", StringComparison.Ordinal);

    private static ResourceNode[] ChildrenOf(ResourceNode service, string type) =>
        [.. service.Children.Where(child => child.Type.Name == type)];
}
