using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Scheduler;

namespace Quorate.Tests.Integration.Maintenance;

/// <summary>A scheduler with three machines and a quorum service that carries out drains. They act only while the test waits.</summary>
internal sealed class PatchDay(SchedulerCluster cluster) : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-roll-").FullName;
    private readonly ConcurrentQueue<ICommand> _commands = new();
    private readonly Dictionary<string, ExecutorDouble> _executors = [];

    public SchedulerCluster Cluster => cluster;

    public Dictionary<string, RolledNode> Machines { get; } = [];

    /// <summary>The drains, commands and reboots, in their order.</summary>
    public List<string> Acts { get; } = [];

    public bool FinishesCommands { get; set; } = true;

    /// <summary>The service web runs on n1, and does not fail back by itself.</summary>
    public static async Task<PatchDay> StartAsync(RealEngines? servers = null, string resources = "")
    {
        PatchDay day = new(await SchedulerCluster.StartAsync(
            servers, SchedulerCluster.Rm($"""<service name="web" domain="stay">{resources}</service>""")));
        await day.Cluster.First.Endpoints.ConnectAsync("test.drains", endpoint => endpoint.Temporary().Bounds(1, 1)
            .On<DrainNode>((command, _, _) => day.Keep(command)).On<UndrainNode>((command, _, _) => day.Keep(command)));
        foreach (string node in (string[])["n1", "n2", "n3"])
        {
            day.Machines[node] = new($"{day._directory}/{node}");
            await day.BootAsync(node, isDrained: false);
        }

        await day.PublishAsync();
        await day.UntilAsync("web runs", async () => (await day.GetAsync<ServiceView>("services/web")).Health == ServiceHealth.Ok);
        return day;
    }

    public static OperationEnded Pass(OperateService order) =>
        ExecutorDouble.Succeed(order) with { CheckResult = order.Action == NodeAction.Start ? CheckResult.Passed : null };

    public async Task<T> GetAsync<T>(string route) =>
        (await cluster.First.Http.GetFromJsonAsync<T>($"/api/{route}", JsonSerializerOptions.Web))!;

    public async Task<Reply> PostAsync(string route, object? body = null)
    {
        using HttpResponseMessage response = await cluster.First.Http.PostAsJsonAsync($"/api/{route}", body ?? new { });
        return await Reply.ReadAsync(response);
    }

    public async Task<RollView> UntilRollIsAsync(string state)
    {
        await UntilAsync($"the roll is {state}", async () => (await GetAsync<RollView>("roll")).State == state);
        return await GetAsync<RollView>("roll");
    }

    public Task UntilNodeAsync(string name, Func<NodeView, bool> condition) => UntilAsync(
        $"{name} has changed", async () => (await GetAsync<NodeView[]>("nodes")).Any(node => node.Name.Value == name && condition(node)));

    public async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        string reason = "";
        await Eventually.HoldsAsync(() => $"{what}, after {string.Join(", ", Acts)}; {reason}", async () =>
        {
            await ActAsync();
            reason = (await GetAsync<RollView>("roll")).Reason;
            cluster.Time.Advance(TimeSpan.FromSeconds(1));
            return await condition();
        }, TimeSpan.FromSeconds(90));
    }

    public async Task SetAsync(string node, NodeState state)
    {
        cluster.Change(node, member => member with { State = state });
        await PublishAsync();
        await UntilNodeAsync(node, seen => seen is { Freshness: Freshness.Fresh } && seen.State == state);
    }

    public ExecutorDouble Executor(string node) => _executors[node];

    public async ValueTask DisposeAsync()
    {
        await cluster.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private Task Keep(ICommand command)
    {
        _commands.Enqueue(command);
        return Task.CompletedTask;
    }

    private async Task BootAsync(string node, bool isDrained)
    {
        string boot = Machines[node].Boot = $"{Guid.NewGuid():N}";
        ExecutorDouble executor = _executors[node] = await cluster.JoinAsync(node, boot);
        executor.Answer = Pass;
        cluster.Change(node, member => member with { Boot = boot, IsDrained = isDrained });
        await executor.ReportAsync(new NodeInspection { Id = boot });
    }

    private async Task PublishAsync()
    {
        await cluster.PublishMembershipAsync();
        await cluster.First.Bus.TryPublishAsync(
            ReplicaReports.Current("q1") with { Stored = new() { Era = 1, Sequence = 1, Generation = cluster.Generation } });
    }

    private async Task ActAsync()
    {
        while (_commands.TryDequeue(out ICommand? command))
        {
            (string name, NodeName node) = command is DrainNode drain ? ("drain", drain.Node) : ("undrain", ((UndrainNode)command).Node);
            if (!cluster.Answers.Any(answer => answer.RequestId == command.RequestId))
            {
                Acts.Add($"{name} {node}");
                cluster.Change(node.Value, member => member with { IsDrained = command is DrainNode });
                await PublishAsync();
                await cluster.First.Bus.TryPublishAsync(new CommandAnswered
                {
                    RequestId = command.RequestId, Operation = command.RequestId, Result = ResultCode.Success, Code = 0, Reasons = [],
                });
                await Eventually.HoldsAsync("it has a result", () => cluster.Answers.Any(answer => answer.RequestId == command.RequestId));
            }
        }

        foreach ((string node, RolledNode machine) in Machines)
        {
            await ActAsync(node, machine, _executors[node]);
        }
    }

    private async Task ActAsync(string node, RolledNode machine, ExecutorDouble executor)
    {
        while (executor.Inbox.TryDequeue(out object? message))
        {
            await (message switch
            {
                InspectNode { Roll: { } roll } query =>
                    executor.ReportAsync(new NodeInspection { Id = query.Id, RollCommand = await machine.Runner.ReadAsync(roll) }),
                RunRollCommand run => machine.Runner.StartAsync(run),
                RebootMachine reboot => machine.Runner.RebootAsync(reboot),
                _ => Task.CompletedTask,
            });
            if (machine.Acts.TryDequeue(out string? act))
            {
                Acts.Add($"{act} {node}");
            }

            if (act == "reboot")
            {
                await BootAsync(node, isDrained: true);
                await PublishAsync();
            }
        }

        await (FinishesCommands && machine.IsRunningCommand ? machine.FinishCommandAsync() : Task.CompletedTask);
    }
}
