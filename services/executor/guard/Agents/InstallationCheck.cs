using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Model.Resources;

namespace Quorate.Executor.Guard.Agents;

/// <summary>Checks that a resource's software is installed, without starting or stopping anything.</summary>
internal static class InstallationCheck
{
    private static readonly AgentResult Installed = new() { End = AgentEnd.Exited, ExitCode = 0 };

    public static async Task<AgentResult> RunAsync(
        AgentRunner runner, ServiceName group, AgentInvocation run, CancellationToken cancellation)
    {
        TimeSpan limit = TimeSpan.FromMilliseconds(run.TimeoutMilliseconds);
        if (runner.Find(run, out string problem) is not { } file)
        {
            bool isAbsent = problem.StartsWith("no agent", StringComparison.Ordinal);
            return Missing(!isAbsent ? problem : run.Class switch
            {
                AgentClass.Lsb => $"{run.File} does not exist",
                AgentClass.Ocf => $"the agent ocf:{run.Provider}:{run.Type} is not installed",
                _ => problem,
            });
        }

        switch (run.Class)
        {
            case AgentClass.Ocf:
                bool isOwn = file.StartsWith(Path.Combine(AppContext.BaseDirectory, "agents"), StringComparison.Ordinal);
                return await runner.RunAsync(group, isOwn ? run : run with { Action = "validate-all" }, limit, cancellation);
            default:
                // A script may ignore its argument, so it is not run.
                return Installed;
        }
    }

    private static AgentResult Missing(string reason) =>
        new() { End = AgentEnd.Missing, ExitCode = (int)OcfExitCode.NotInstalled, Reason = reason };
}
