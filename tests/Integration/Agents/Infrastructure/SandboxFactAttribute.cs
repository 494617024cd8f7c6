namespace Quorate.Tests.Integration.Agents.Infrastructure;

/// <summary>A test that needs root, Debian's resource agents and the given programs.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SandboxFactAttribute : FactAttribute
{
    public SandboxFactAttribute(params string[] programs)
    {
        Programs = programs;
        Skip = new DebianAgentsFactAttribute().Skip
            ?? programs.Where(program => !File.Exists(program)).Select(program => $"{program} is not installed").FirstOrDefault();
    }

    public IReadOnlyList<string> Programs { get; }
}
