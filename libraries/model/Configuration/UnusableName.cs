using System.Xml.Linq;

namespace Quorate.Model.Configuration;

/// <summary>A name that exceeds <see cref="ConfigurationLimits"/>.</summary>
/// <remarks>
/// The reader only warns, because earlier releases stored such names. Whatever accepts a new configuration refuses those that the active
/// one does not have.
/// </remarks>
/// <param name="Kind">What it names, such as <c>node</c> or <c>failover domain</c>.</param>
/// <param name="Name">The name as configured.</param>
/// <param name="Line">The line of its element.</param>
/// <param name="Text">The finding. It is safe to print, and does not quote the name of a fence device or method.</param>
public sealed record UnusableName(string Kind, string Name, int Line, string Text)
{
    private const int ShownLengthMax = 40;
    private const string FenceDevice = "fence device";
    private const string FenceMethod = "fence method";

    /// <summary>The names in a configuration that the active one does not have.</summary>
    /// <param name="offered">The new configuration.</param>
    /// <param name="active">Null if there is none.</param>
    public static IEnumerable<UnusableName> NewIn(ClusterConfiguration offered, ClusterConfiguration? active) =>
        offered.UnusableNames.ExceptBy((active?.UnusableNames ?? []).Select(old => (old.Kind, old.Name)), name => (name.Kind, name.Name));

    /// <summary>Turns the warnings about new names, and about a new lease time, into errors.</summary>
    /// <param name="read">The new configuration.</param>
    /// <param name="active">Null if there is none.</param>
    public static ConfigurationResult RefuseNew(ConfigurationResult read, ClusterConfiguration? active)
    {
        UnusableName[] refused = read.Configuration is { } offered ? [.. NewIn(offered, active)] : [];
        HashSet<(int, string)> replaced = [.. refused.Select(name => (name.Line, name.Text))];
        bool isLeaseNew = read.Configuration?.Quorum.Token != active?.Quorum.Token;
        IEnumerable<ConfigProblem> problems = read.Problems.Where(problem => !replaced.Contains((problem.Line, problem.Text)))
            .Select(problem => isLeaseNew && problem.Code == ProblemCode.LeaseTimeOutOfRange
                ? problem with { Severity = ConfigSeverity.Error } : problem)
            .Concat(refused.Select(name => new ConfigProblem(ConfigSeverity.Error, ProblemCode.UnusableName, name.Line, name.Text)));
        return read with { Problems = [.. problems.OrderBy(problem => problem.Line)] };
    }

    internal static IEnumerable<UnusableName> In(XElement root, ClusterConfiguration configuration)
    {
        IEnumerable<XElement> nodes = root.Elements("clusternodes").Elements("clusternode");
        IEnumerable<UnusableName?> all =
        [
            .. Named("cluster", [root]),
            .. Named("node", nodes, ConfigurationLimits.NodeNameLengthMax),
            .. Named(FenceMethod, nodes.Elements("fence").Elements("method")),
            .. Named(FenceDevice, root.Elements("fencedevices").Elements("fencedevice")),
            .. Named("failover domain", root.Elements("rm").Elements("failoverdomains").Elements("failoverdomain")),
            .. configuration.Services.Select(service => Check("service", service.Name.Value, service.Line)),
            .. configuration.Resources.Where(resource => configuration.FindService(new($"{resource.Type.Name}:{resource.Name}")) is null)
                .Select(resource => Check($"{resource.Type.Name} resource", resource.Name, resource.Line)),
        ];
        return all.OfType<UnusableName>();
    }

    private static IEnumerable<UnusableName?> Named(
        string kind, IEnumerable<XElement> elements, int lengthMax = ConfigurationLimits.NameLengthMax) =>
        elements.Select(element => Check(kind, element.Text("name") ?? "", ProblemList.LineOf(element), lengthMax));

    private static UnusableName? Check(string kind, string name, int line, int lengthMax = ConfigurationLimits.NameLengthMax)
    {
        if (ConfigurationLimits.FaultOfName(name, lengthMax) is not { } fault)
        {
            return null;
        }

        string subject = kind is FenceDevice or FenceMethod ? $"a {kind}"
            : $"{kind} \"{PlainText.Shorten(PlainText.Line(name), ShownLengthMax)}\"";
        return new(kind, name, line, $"the name of {subject} {fault}; rename it");
    }
}
