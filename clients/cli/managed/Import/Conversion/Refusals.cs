using System.Collections.Immutable;
using Quorate.Cli.Import.Cib;
using Quorate.Model.Resources;

namespace Quorate.Cli.Import.Conversion;

/// <summary>Finds the resources that cannot run safely, and all that need them.</summary>
internal static class Refusals
{
    private const string NeedsDlm = "it needs DLM, which Quorate does not provide";

    /// <param name="cib">The CIB.</param>
    /// <param name="resources">Its resources.</param>
    /// <param name="constraints">Its constraints.</param>
    /// <param name="rejected">By primitive, what the validation of an earlier attempt has found.</param>
    /// <returns>The reason for each resource that is left out.</returns>
    public static Dictionary<CibResource, string> Find(
        CibDocument cib, ImmutableArray<CibResource> resources, Constraints constraints, IReadOnlyDictionary<string, string> rejected)
    {
        Locations locations = new(cib, constraints, new ImportReport());
        ILookup<string, string> running = cib.Running().ToLookup(place => place.Resource, place => place.Node);
        Dictionary<CibResource, string> refused = [];
        foreach (CibResource resource in resources)
        {
            IEnumerable<string?> reasons = resource.Members.Where(member => !member.IsFenceDevice).Select(member =>
                (OfPrimitive(member) ?? OfPlace(member, cib, locations, running[member.Id]) ?? rejected.GetValueOrDefault(member.Id)
                    ?? constraints.Obstacles.Find(obstacle => obstacle.Resource == member).Reason) is { } reason
                    ? member.Id == resource.Id ? reason : $"{member.Id}: {reason}"
                    : null);
            if ((OfKind(resource) ?? reasons.FirstOrDefault(reason => reason is not null)) is { } first)
            {
                refused[resource] = first;
            }
        }

        var dependents = constraints.Needs(resources).Where(need => !need.Dependent.IsFenceDevice).ToLookup(need => need.Needed.Top);
        Queue<CibResource> open = new(resources.Where(refused.ContainsKey));
        while (open.TryDequeue(out CibResource? needed))
        {
            foreach ((Primitive dependent, _, string id) in dependents[needed])
            {
                if (refused.TryAdd(dependent.Top, $"it needs {needed.Id} ({id}), which is refused"))
                {
                    open.Enqueue(dependent.Top);
                }
            }
        }

        return refused;
    }

    private static string? OfKind(CibResource resource) => resource switch
    {
        { Kind: "bundle" } => "bundles are not supported",
        { Kind: not ("primitive" or "group" or "clone" or "master") } => $"<{resource.Kind}> is unknown",
        _ when !resource.IsClone || resource.Members.All(member => member.IsFenceDevice) => null,
        _ when resource.Meta.Flag("globally-unique") == true || resource.Meta.Score("clone-node-max") > 1 =>
            "its instances differ or share a node, and a clone has one identical instance on each node",
        { IsPromotable: true } when resource.Meta.Score("promoted-max", "master-max") > 1 =>
            "it has several promoted instances, and Quorate promotes one",
        _ => null,
    };

    private static string? OfPrimitive(Primitive primitive) => primitive.Defect ?? primitive.Class switch
    {
        "ocf" when AgentCall.ParseAgentName(primitive.Agent) is null => "its provider or type is not a plain name",
        "ocf" => OfAgent(primitive) ?? primitive.Parameters.Pairs.Select(OfParameter).FirstOrDefault(reason => reason is not null),
        "lsb" or "systemd" or "service" when primitive.Top.IsPromotable && primitive.Top.Members.All(member => member.Class != "ocf") =>
            "only OCF resources can be promoted",
        "systemd" or "service" when !AgentCall.IsUnitName(primitive.Type) => "its type is not a unit's name",
        "lsb" or "systemd" or "service" =>
            primitive.Type.Replace(
                ".service", "", StringComparison.Ordinal) is "dlm" or "clvmd" or "lvmlockd" or "gfs2" or "o2cb" or "ocfs2"
                ? NeedsDlm : null,
        var other => $"agents of the class {other} are not supported",
    };

    private static string? OfAgent(Primitive primitive) => primitive.Type switch
    {
        "controld" or "o2cb" or "clvm" or "clvmd" or "cmirrord" or "lvmlockd" or "gfs_controld" => NeedsDlm,
        "Filesystem" when primitive.Parameters["fstype"]?.ToLowerInvariant() is ("gfs" or "gfs2" or "ocfs2") and var type
            && primitive.Parameters["options"]?.Contains("lockproto=lock_nolock", StringComparison.Ordinal) != true =>
            $"{type} needs DLM, which Quorate does not provide",
        "LVM-activate" when primitive.Parameters["vg_access_mode"] is "lvmlockd" or "clvmd" => NeedsDlm,
        "Raid1" when primitive.Top.IsClone => "a clustered array needs DLM, which Quorate does not provide",
        "galera" => "it needs several promoted instances, and Quorate promotes one",
        "remote" when primitive.Provider == "pacemaker" => "remote nodes are not supported",
        "ClusterMon" or "booth-site" or "geostore" => "its agent needs a running Pacemaker",
        "NodeUtilization" => "its agent writes into the CIB; the nodes' present utilization becomes their capacity",
        _ => null,
    };

    private static string? OfParameter(NamedValue parameter) =>
        parameter.Value == "lrm://" ? $"the parameter {parameter.Name} is kept by cibsecret; run cibsecret unstash, and import again"
        : !CibText.IsAttributeName(parameter.Name) || parameter.Name is ['_', '_', ..] or "agent" or "ref"
            or AgentCall.NameParameterAttribute or AgentCall.EnvironmentAttribute
            ? $"an <ocf> resource cannot have a parameter named {parameter.Name}"
        : null;

    /// <summary>What belongs on a remote node must not start on a cluster node instead.</summary>
    private static string? OfPlace(Primitive primitive, CibDocument cib, Locations locations, IEnumerable<string> running)
    {
        NodeStandings standings = locations.Of(primitive);
        locations.Of(primitive, isPromoted: true);
        int? best = standings.Possible.Max(node => (int?)standings.Nodes[node].Score);
        CibNode? remote = cib.Nodes.FirstOrDefault(node => node.IsRemote && standings.Nodes[node].IsPossible
            && (best is null || (!primitive.Top.IsClone && (standings.Nodes[node].Score > best || running.Contains(node.Name)))));
        return locations.Obstacles.GetValueOrDefault(primitive)
            ?? (standings.Nodes.Values.Any(standing => standing.Allowed.IsTooLarge) ? "its location rules have too many alternatives"
                : null)
            ?? (remote is null ? null : $"it belongs on the remote node {remote.Name}, and remote nodes are not supported");
    }
}
