namespace Quorate.Model.Clones;

/// <summary>What the agent of an <c>ocf</c> resource is told about its clone.</summary>
/// <param name="Name">The name of the clone, without a type.</param>
/// <param name="Instances">The number of eligible nodes.</param>
/// <param name="IsPromotable">True if one instance is promoted.</param>
/// <param name="Notifies">True if the instances are notified of each other's actions.</param>
/// <param name="IsRole">True in the tree of the promoted role, where a start promotes and a stop demotes.</param>
public sealed record CloneContext(string Name, int Instances, bool IsPromotable, bool Notifies, bool IsRole);
