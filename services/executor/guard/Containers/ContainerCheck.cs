using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Containers;
using Quorate.Executor.Guard.Verification;

namespace Quorate.Executor.Guard.Containers;

/// <summary>Finds and ends the containers of one resource, during one action of its agent.</summary>
/// <param name="target">Which containers.</param>
/// <param name="context">Has the time of the whole action.</param>
/// <param name="known">The stored record, if there is one.</param>
/// <param name="save">Stores a new one.</param>
internal sealed class ContainerCheck(ContainerTarget target, CheckContext context, ContainerRecord? known, Action<ContainerRecord> save)
{
    private static readonly TimeSpan ResponseTimeMax = TimeSpan.FromSeconds(10);

    /// <summary>The engines' default between SIGTERM and SIGKILL.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan KillTimeMax = TimeSpan.FromSeconds(2);

    private ContainerRecord? _record = known;

    public ContainerRecord Record
    {
        get => _record ?? ContainerRecord.Empty;
        set => save(_record = value);
    }

    /// <summary>Why the last <see cref="AskAsync"/> failed; null if it did not.</summary>
    public string? Silence { get; private set; }

    private ContainerEngine Engine => new(target, context.Half(ResponseTimeMax));

    /// <summary>Updates the record; false if the engine does not respond.</summary>
    public async Task<bool> AskAsync()
    {
        try
        {
            (Record, Silence) = (Record.Observe(await Engine.ListAsync(), new ContainerProcesses().IsAlive), null);
        }
        catch (IOException failure)
        {
            Silence = failure.Message;
        }

        return Silence is null;
    }

    /// <summary>Without a record or a response, any container of the engine may be this one, unless it is known to be at rest.</summary>
    public (SystemState State, string Detail) Judge(bool isAtRest = false)
    {
        ContainerProcesses processes = new();
        return _record is null && !isAtRest && processes.HasAny(target.Engine)
            ? (SystemState.Unknown, $"containers are running, and {Silence}")
            : Record.Judge(processes.IsAlive, Silence);
    }

    /// <summary>Only the cluster may start the containers. Podman can change the policy since version 5.1.</summary>
    public async Task RemoveRestartPoliciesAsync()
    {
        if (Silence is null && await Engine.TryAsync(Record.Containers.Where(container => container.Restarts), "update", "--restart=no"))
        {
            await AskAsync();
        }
    }

    public Task ResumeAsync() => Engine.TryAsync(Record.Containers.Where(container => container.State == "paused"), "unpause");

    public Task<string> ReadLogsAsync() => new ContainerEngine(target, context).ReadLogsAsync(Record.Containers);

    /// <summary>Asks the containers to exit, through the engine if it responds, and waits for them.</summary>
    public async Task TerminateAsync()
    {
        if (Silence is null)
        {
            await new ContainerEngine(target, context.Half(TimeSpan.MaxValue))
                .TryAsync(Record.Containers.Where(container => container.IsActive), "stop");
            return;
        }

        List<string> ids = [.. Record.Containers.Select(container => container.Id)];
        ids.ForEach(new ContainerProcesses().Terminate);
        for (CheckContext grace = context.Half(Grace); grace.Left > TimeSpan.Zero && ids.Exists(new ContainerProcesses().IsAlive);)
        {
            await CheckContext.PauseAsync();
        }
    }

    /// <summary>Empties the cgroups. The engine is used only for what that cannot end.</summary>
    public async Task KillAsync()
    {
        await KillProcessesAsync();
        if (Silence is null && _record?.NeedsEngine != false && await AskAsync())
        {
            await Engine.TryAsync(Record.Containers.Where(container => Record.IsStarting && container.IsNew), "rm", "--force");
            await Engine.TryAsync(Record.Containers.Where(container => container.NeedsEngine), "stop", "-t", "0");
            await KillProcessesAsync();
        }
    }

    private Task<bool> KillProcessesAsync() =>
        ContainerProcesses.KillAsync([.. Record.Containers.Select(container => container.Id)], context.Half(KillTimeMax).Left);
}
