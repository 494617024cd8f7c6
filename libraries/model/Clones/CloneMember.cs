using Quorate.Contracts;

namespace Quorate.Model.Clones;

/// <summary>Marks a service as one instance of a clone, or as its promoted role.</summary>
/// <param name="Name">The name of the clone, without a type.</param>
/// <param name="Node">The node of an instance; null for the role.</param>
public sealed record CloneMember(string Name, NodeName? Node)
{
    /// <summary>The type in the names of a clone and its instances.</summary>
    public const string CloneType = "clone";

    /// <summary>The type in the name of the promoted role.</summary>
    public const string RoleType = "primary";

    /// <summary>The type by which a dependency names the instances that are not promoted.</summary>
    public const string ReplicaType = "replica";

    /// <summary>True for the promoted role.</summary>
    public bool IsRole => Node is null;

    /// <summary><c>primary</c> or <c>instance</c>, as the API and the SQL views show it.</summary>
    public string Role => IsRole ? RoleType : "instance";

    /// <summary>The service that is the clone's instance on a node.</summary>
    public static ServiceName InstanceOf(string clone, NodeName node) => new($"{CloneType}:{clone}@{node}");

    /// <summary>The service that is the clone's promoted role.</summary>
    public static ServiceName RoleOf(string clone) => new($"{RoleType}:{clone}");
}
