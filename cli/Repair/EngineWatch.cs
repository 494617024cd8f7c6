using System.Diagnostics;
using Quorate.Cli.Setup;

namespace Quorate.Cli.Repair;

/// <summary>Checks one engine in rounds, and applies the remedies that are due.</summary>
internal sealed class EngineWatch(IEngineRepair engine, string node, CancellationToken cancellation)
{
    private static readonly TimeSpan ReplacedDataKeptFor = TimeSpan.FromHours(1);

    private readonly RepairClock _clock = new();
    private readonly Stopwatch _working = Stopwatch.StartNew();
    private Escalation _escalation = new();
    private bool _wasDown;
    private volatile ServerProblem? _problem;

    public ServerProblem? Problem => _problem;

    /// <summary>False until the first check has ended.</summary>
    public bool HasResult { get; private set; }

    private EngineUnit Unit => engine.Unit;

    public async Task CheckAsync()
    {
        bool isStoppedByHand = _wasDown && !Unit.IsSuspended && await Unit.StateAsync(cancellation) == "inactive";
        bool mayChange = !isStoppedByHand && MachineStore.State().IsComplete && !MachineStore.IsLocked(EngineUnit.Lock);
        Diagnosis diagnosis = await DiagnoseAsync(mayChange);
        // The state of the unit is read only after a failed check, so the first one applies no remedy.
        bool mayRepair = mayChange && _wasDown && !MachineStore.IsLocked(EngineUnit.Lock);
        _wasDown = diagnosis.Problem is not null;
        TimeSpan now = _clock.Read();
        Report(isStoppedByHand ? new("is stopped") { Advice = $"Run on {node}: systemctl start {Unit.Name}" } : diagnosis);
        (_escalation, Remedy remedy) = _escalation.Decide(mayRepair ? diagnosis : diagnosis with { First = Remedy.None }, now);
        if (_wasDown)
        {
            _working.Restart();
            await ApplyAsync(remedy);
            return;
        }

        if (mayChange)
        {
            Unit.MarkWorking();
        }

        if (_working.Elapsed > ReplacedDataKeptFor)
        {
            await Unit.DeleteReplacedAsync(cancellation);
        }
    }

    private async Task<Diagnosis> DiagnoseAsync(bool mayChange)
    {
        try
        {
            return await engine.DiagnoseAsync(mayChange);
        }
        catch (Exception failure) when (SetupException.IsExpected(failure))
        {
            return new($"cannot be checked: {RepairLog.Brief(failure)}");
        }
    }

    private void Report(Diagnosis diagnosis)
    {
        string journal = $"journalctl -u quorate-repair -u {Unit.Name}";
        ServerProblem? problem = diagnosis.Problem is null ? null : new(
            Unit.Kind, ServerProblem.Down, $"{Unit.Title} on {node} {diagnosis.Problem}",
            diagnosis.Advice ?? (_clock.IsDiskOverloaded
                ? $"The disks of {node} are overloaded, so repairs wait longer. Reduce their load, or move {Unit.Directory} to another disk"
                : diagnosis.First == Remedy.None
                ? $"If this lasts, check the other servers and the network, and run on {node}: {journal}"
                : $"Quorate repairs this. If it lasts, run on {node}: {journal}"));
        if (problem?.Text != _problem?.Text)
        {
            RepairLog.Write(problem is null ? RepairLog.Notice : RepairLog.Warning, problem?.Text ?? $"{Unit.Title} on {node} works again");
        }

        _problem = problem;
        HasResult = true;
    }

    private async Task ApplyAsync(Remedy remedy)
    {
        switch (remedy)
        {
            case Remedy.Restart:
                RepairLog.Write(RepairLog.Warning, $"restarting {Unit.Title}");
                await Unit.StopAsync(cancellation);
                await Unit.StartAsync(cancellation);
                break;
            case Remedy.Rebuild:
                await RequireMembershipAsync();
                // That can take long, and the instance may have recovered meanwhile.
                if (await DiagnoseAsync(mayChange: false) is not ({ First: Remedy.Rebuild } or { Second: Remedy.Rebuild }))
                {
                    break;
                }

                RepairLog.Write(RepairLog.Warning, $"replacing the data of {Unit.Title} in {Unit.Directory}");
                await engine.RebuildAsync();
                break;
            case Remedy.Suspend:
                RepairLog.Write(RepairLog.Warning, $"stopping {Unit.Title} until the cause is gone");
                await Unit.StopAsync(cancellation);
                break;
        }
    }

    /// <summary>A server that was removed while it was down still has the passwords, and must not add itself again.</summary>
    private async Task RequireMembershipAsync()
    {
        ServerPeers peers = new(cancellation);
        (ClusterRecord? newest, string[] responders) = await peers.FetchAsync();
        if (peers.Others(await peers.StoreAsync(newest)).Length > 0 && responders.Length == 0)
        {
            throw new SetupException("no other server confirms that this one is a member");
        }
    }
}
