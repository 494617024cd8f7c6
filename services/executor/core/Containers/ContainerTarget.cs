using Quorate.Executor.Core.Agents;
using Quorate.Model.Holdings;

namespace Quorate.Executor.Core.Containers;

/// <summary>Selects the containers of a resource, by exactly one of the properties.</summary>
/// <param name="Engine">The program, <c>docker</c> or <c>podman</c>.</param>
internal sealed record ContainerTarget(string Engine)
{
    /// <summary>The guard runs this action itself, and returns the containers' last output.</summary>
    public const string LogsAction = "container-logs";

    public string? Name { get; init; }

    public string? Project { get; init; }

    /// <summary>Compose labels a container with its project's directory, so the project's files need not be readable.</summary>
    public string? Directory { get; init; }

    /// <summary>Null if the agent runs no containers.</summary>
    public static ContainerTarget? Of(AgentInvocation run)
    {
        string? Value(string name) => run.Environment.GetValueOrDefault($"OCF_RESKEY_{name}") is [_, ..] value ? value : null;
        string? Engine() => (Value("engine") ?? "docker") is ("docker" or "podman") and var engine ? engine : null;
        return (run.Provider, run.Type) switch
        {
            ("heartbeat", "docker" or "podman") => new(run.Type)
            {
                Name = Value("container") ?? Value("name") ?? run.Environment.GetValueOrDefault("OCF_RESOURCE_INSTANCE", "").Split(':')[0],
            },
            ("heartbeat", "docker-compose") when Value("dirpath") is { } path => new("docker")
            {
                Directory = Spelling.OfPath(string.Join('/', $"{path}/{Value("ymlfile")}".Split('/')[..^1])),
            },
            ("quorate", "container") when Engine() is { } engine => new(engine) { Name = Value("name") ?? "" },
            ("quorate", "compose") when Engine() is { } engine => Value("project") is { } project
                ? new(engine) { Project = project }
                : new(engine) { Directory = Spelling.OfPath(Value("directory") ?? "/") },
            _ => null,
        };
    }
}
