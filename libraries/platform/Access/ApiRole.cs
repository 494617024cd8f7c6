namespace Quorate.Hosting.Access;

/// <summary>The roles that a token gives.</summary>
public static class ApiRole
{
    /// <summary>May read <c>/metrics</c> of the schedulers and the quorum replicas.</summary>
    public const string Metrics = "metrics";

    /// <summary>May read everything but secrets.</summary>
    public const string Observer = "observer";

    /// <summary>May also start, stop, move, freeze and drain.</summary>
    public const string Responder = "responder";

    /// <summary>May give all commands.</summary>
    public const string Operator = "operator";

    /// <summary>Root on a machine that is not a server: may read, and drain the node NODE if its name is <c>root@NODE</c>.</summary>
    public const string Machine = "machine";

    /// <summary>An executor: may send heartbeats to the quorum replicas.</summary>
    public const string Node = "node";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<string> All { get; } = [Observer, Responder, Operator, Node, Machine, Metrics];

    /// <summary>The roles of people and their programs. Each includes those before it.</summary>
    public static IReadOnlyList<string> OfPeople { get; } = [Observer, Responder, Operator];
}
