using Quorate.Tests.Integration.Agents;

namespace Quorate.Tests.Integration.Daemons;

/// <summary>A theory that needs root for its namespaces. A missing server fails the test; ./test installs the servers.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class DaemonTheoryAttribute : TheoryAttribute
{
    public DaemonTheoryAttribute() => Skip = new DebianAgentsFactAttribute().Skip;
}
