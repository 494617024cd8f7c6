using System.Runtime.CompilerServices;
using Quorate.Contracts;

namespace Quorate.Client;

/// <summary>Converts the caller's names. An empty name is an error, because the cluster would read it as "any".</summary>
internal static class Names
{
    public static ServiceName Service(string service)
    {
        ArgumentException.ThrowIfNullOrEmpty(service);
        return ServiceName.Parse(service);
    }

    public static NodeName Node(string node, [CallerArgumentExpression(nameof(node))] string? name = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(node, name);
        return new NodeName(node);
    }

    public static NodeName? OptionalNode(string? node) => node is null ? null : Node(node);
}
