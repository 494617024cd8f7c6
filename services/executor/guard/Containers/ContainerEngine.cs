using System.Text.RegularExpressions;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Containers;
using Quorate.Executor.Guard.Verification;

namespace Quorate.Executor.Guard.Containers;

/// <summary>The commands of Docker and Podman for one resource.</summary>
internal sealed class ContainerEngine(ContainerTarget target, CheckContext context)
{
    public const string TimedOut = "does not respond";

    private const int IdLength = 64;
    private const string ProjectLabel = "label=com.docker.compose.project";
    private const string Format = "--format={{.Id}} {{.Name}} {{.State.Status}} {{.HostConfig.RestartPolicy.Name}}";

    /// <exception cref="IOException">The engine does not respond.</exception>
    public async Task<KnownContainer[]> ListAsync()
    {
        List<string> ids = [];
        foreach (string filter in await FiltersAsync())
        {
            ids.AddRange(await QueryAsync("ps", "--all", "--quiet", "--no-trunc", $"--filter={filter}"));
        }

        return ids.Count == 0 ? [] : [.. (await QueryAsync(["container", "inspect", Format, .. ids.Distinct()])).Select(Parse)];
    }

    /// <summary>Runs a command on the containers, if there are any. The next list shows its effect.</summary>
    public async Task<bool> TryAsync(IEnumerable<KnownContainer> containers, params string[] command) =>
        containers.Select(container => container.Id).ToArray() is [_, ..] ids
        && (await context.TryAsync([target.Engine, .. command, .. ids])).IsSuccess;

    /// <summary>The last lines of each container, after its name.</summary>
    public async Task<string> ReadLogsAsync(IReadOnlyList<KnownContainer> containers) =>
        string.Concat(await Task.WhenAll(containers.Take(AgentOutput.LinesMax).Select(async container =>
        {
            string tail = $"--tail={Math.Max(1, AgentOutput.LinesMax / containers.Count)}";
            AgentResult logs = await context.TryAsync("sh", "-c", "exec \"$@\" 2>&1", "sh", target.Engine, "logs", tail, container.Id);
            return string.Concat(logs.Output.Split('\n').SkipLast(1).Select(line => $"{container.Name} | {line}\n"));
        })));

    /// <summary>Some versions of Compose resolve links in the directory's path.</summary>
    private async Task<IEnumerable<string>> FiltersAsync() => target switch
    {
        { Directory: { } path } =>
            new[] { path, await context.ResolveAsync(path) }.Distinct().Select(each => $"{ProjectLabel}.working_dir={each}"),
        { Project: { } project } => [$"{ProjectLabel}={project}"],
        _ => [$"name=^/?{Regex.Escape(target.Name ?? "")}$"],
    };

    private async Task<string[]> QueryAsync(params string[] arguments) => await context.TryAsync([target.Engine, .. arguments]) switch
    {
        { IsSuccess: true } result => result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries),
        { End: AgentEnd.TimedOut or AgentEnd.Cancelled } => throw new IOException($"{target.Engine} {TimedOut}"),
        var failed => throw new IOException($"{target.Engine} does not work: {CheckContext.ErrorOf(failed)}"),
    };

    private KnownContainer Parse(string line) => line.Split(' ') is [{ Length: IdLength } id, var name, var state, .. var policy]
        ? new(id, name.TrimStart('/'), state, Restarts: policy is not ([] or ["" or "no" or "never"]), IsVisible: false)
        : throw new IOException($"{target.Engine} describes a container as '{line}'");
}
