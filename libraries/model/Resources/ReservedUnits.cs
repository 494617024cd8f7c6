using Quorate.Model.Configuration;

namespace Quorate.Model.Resources;

/// <summary>The systemd units that only the cluster may start. It blocks them on the other nodes, and stops their extra copies.</summary>
internal static class ReservedUnits
{
    public const string Attribute = "reserved";

    public static IEnumerable<ResourceNode> In(ResourceNode tree) => ResourceOrder.Start(tree).Where(node =>
        AgentCall.For(node) is { Class: AgentClass.Systemd }
            && BooleanText.Parse(node.Attributes.GetValueOrDefault(Attribute, "")) == true);

    public static string UnitOf(ResourceNode resource) => resource.Attributes[AgentCall.SystemdUnitAttribute];
}
