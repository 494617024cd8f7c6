using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard;
using Quorate.Executor.Guard.Clones;
using Quorate.Executor.Guard.Containment;
using Quorate.Hosting.Timing;
using Quorate.Model.Resources;

namespace Quorate.Tests.Integration.Guard;

/// <summary>The story <c>standby-power</c> of the installed cluster does the same with the real <c>pgsqlms</c>.</summary>
public sealed class When_a_crashed_instance_is_stopped
{
    [Theory]
    [InlineData(1, true, "monitor stop monitor pre-stop:n1 stop")]
    [InlineData(1, false, "monitor stop")]
    [InlineData(9, true, "monitor demote stop monitor")]
    public async Task Only_a_replica_is_notified_of_its_recovery(int monitor, bool notifies, string expected)
    {
        FailingAgent agent = new(monitor);
        AgentInvocation stop = new()
        {
            Class = AgentClass.Ocf,
            Action = "stop",
            Resource = "ocf:pg",
            Environment = ImmutableSortedDictionary<string, string>.Empty,
            TimeoutMilliseconds = 60_000,
            InClone = new("db", 2, IsPromotable: true, notifies, IsRole: false),
        };

        await new CloneRunner(agent, new("n1"), "", BootClock.Kernel)
            .RunAsync(new("clone:db@n1"), null, stop, TimeSpan.FromMinutes(1), null, CancellationToken.None);

        Assert.Equal(expected, string.Join(' ', agent.Calls));
    }

    private sealed class FailingAgent(int monitor) : IResourceAgents
    {
        public List<string> Calls { get; } = [];

        public ServiceGroups Groups => throw new NotSupportedException();

        public bool IsInstalled(AgentInvocation run) => true;

        public Task ForceAsync(ServiceName service, AgentInvocation stop, TimeSpan limit) => throw new NotSupportedException();

        public Task<AgentResult> RunAsync(
            ServiceName service, JournalEntry? journal, AgentInvocation run, TimeSpan limit, TimeSpan? killLimit,
            CancellationToken cancellation)
        {
            string Notice(string name) => run.Environment[$"OCF_RESKEY_CRM_meta_notify_{name}"];
            Calls.Add(run.Action == "notify" ? $"{Notice("type")}-{Notice("operation")}:{Notice("start_uname")}" : run.Action);
            return Task.FromResult(new AgentResult { End = AgentEnd.Exited, ExitCode = run.Action == "monitor" ? monitor : 1 });
        }
    }
}
