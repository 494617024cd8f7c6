using System.Collections.Immutable;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Service.Diagnostics;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Model.Resources;
using Quorate.Scheduler.Service.Diagnostics;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Injection;

namespace Quorate.Tests.Integration.Diagnostics;

public sealed class When_agent_failures_are_reported(RealEngines servers) : An_outsider(servers), IClassFixture<RealEngines>
{
    [Fact]
    public async Task Repetitions_are_combined_duplicates_count_once_and_storage_is_bounded()
    {
        await BeginAsync();
        List<AgentRun> runs = [];
        ResourceTracker tracker = new(new("service:web"), new("n1"), () => 1, runs.Add, Cluster.Time);
        AgentInvocation check = new()
        {
            Class = AgentClass.Lsb,
            Action = "status",
            Resource = "service:web",
            Environment = ImmutableSortedDictionary<string, string>.Empty,
            TimeoutMilliseconds = 1,
        };

        for (int count = 1; count <= 50; count++)
        {
            Cluster.Time.Advance(TimeSpan.FromMinutes(count / 50));
            tracker.End(check, new AgentResult { End = AgentEnd.Exited, ExitCode = 3, Output = "dead" }, isPeriodic: true);
        }

        await StoreAsync([.. runs, .. runs]);
        await StoreAsync([.. Enumerable.Range(2, 120).Select(id => runs[0] with { Id = $"{id}", Epoch = id, Failures = 0 })]);
        await DiagnosticsCleaning.CleanAsync(Cluster.First.Services.GetRequiredService<IDatabase>(), Cluster.Time.GetUtcNow(), default);

        Assert.Equal([1, 1, 1, 1, 1, 45], runs.Select(run => run.Failures));
        Assert.Equal(50, (await GetAsync<ServiceResourcesView>("services/web/resources"))?.Resources[0].CheckFailures);
        Assert.Equal(runs.Count + AgentRunStore.RunsMax, (await GetAsync<ServiceLogsView>("services/web/logs?last=1000"))?.Runs.Count);
    }

    [Fact]
    public async Task The_bus_returns_the_views_of_HTTP()
    {
        await BeginAsync();

        foreach (string view in (string[])["why", "resources", "logs"])
        {
            OutsiderReply reply = await Outside.AskAsync("GetService", $$"""{"service": "web", "view": "{{view}}"}""");
            Assert.True(JsonElement.DeepEquals(await GetAsync<JsonElement>($"services/web/{view}"), reply.Body), $"{reply.Body}");
        }

        Assert.Equal(nameof(DoctorView), (await Outside.AskAsync("GetCluster", """{"view": "doctor"}""")).Type);
        Assert.Equal(nameof(NotFound), (await Outside.AskAsync("GetCluster", """{"view": "other"}""")).Type);
    }

    private Task<T?> GetAsync<T>(string path) => Cluster.First.Http.GetFromJsonAsync<T>($"/api/{path}");

    private Task StoreAsync(AgentRun[] runs) => Cluster.First.Services.GetRequiredService<UnitOfWorkFactory>().Create().RunAsync(
        async (work, token) =>
        {
            foreach (AgentRun run in runs)
            {
                await AgentRunStore.AddAsync(work, run, token);
            }
        },
        CancellationToken.None);
}
