using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard;
using Quorate.Executor.Guard.Containment;

namespace Quorate.Tests.Simulation.Clones;

/// <summary>Uses a new runner for each action, for <see cref="Mutation.FailedPromotionForgotten"/>.</summary>
internal sealed class ForgetfulRunner(Func<IResourceAgents> newRunner) : IResourceAgents
{
    public ServiceGroups Groups => newRunner().Groups;

    public string? AttributeFile => newRunner().AttributeFile;

    public bool IsInstalled(AgentInvocation run) => newRunner().IsInstalled(run);

    public Task<AgentResult> RunAsync(
        ServiceName service, JournalEntry? journal, AgentInvocation run, TimeSpan limit, TimeSpan? killLimit,
        CancellationToken cancellation) => newRunner().RunAsync(service, journal, run, limit, killLimit, cancellation);

    public Task ForceAsync(ServiceName service, AgentInvocation stop, TimeSpan limit) => newRunner().ForceAsync(service, stop, limit);
}
