using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines;

namespace Quorate.Machine.Service.Repair;

/// <summary>Checks one engine in rounds, and applies the remedies that are due.</summary>
internal sealed class EngineWatch(IEngineRepair engine, LocalMachine machine)
{
    private static readonly TimeSpan ReplacedDataKeptFor = TimeSpan.FromHours(1);

    private readonly RepairClock _clock = new(machine.Host.Time, machine.Host.ReadKernel, engine.Unit);
    private readonly RebuildTurn _turn = new(engine.Unit, machine);
    private Moment _working = machine.Mark();
    private Escalation _escalation = new();
    private bool _wasDown;
    private bool _hasCorrectedFiles;
    private volatile ServerProblem? _problem;

    public ServerProblem? Problem => _problem;

    /// <summary>False until the first check has ended.</summary>
    public bool HasResult { get; private set; }

    private EngineUnit Unit => engine.Unit;

    public async Task CheckAsync()
    {
        bool isStoppedByHand = _wasDown && await IsStoppedByHandAsync();
        bool mayChange = !isStoppedByHand && machine.State.IsComplete && !machine.Store.IsLocked(EngineUnit.Lock)
            && !(Unit == EngineUnit.Broker && machine.Store.IsLayoutChanging());
        Diagnosis diagnosis = await DiagnoseAsync(mayChange);
        // The state of the unit is read only after a failed check, so the first one applies no remedy.
        bool mayRepair = mayChange && _wasDown && !machine.Store.IsLocked(EngineUnit.Lock);
        isStoppedByHand |= !_wasDown && diagnosis.Problem is not null && await IsStoppedByHandAsync();
        _wasDown = diagnosis.Problem is not null;
        _hasCorrectedFiles &= _wasDown;
        TimeSpan now = _clock.Read();
        Report(isStoppedByHand ? new("is stopped") { Advice = $"Run on {machine.Node}: systemctl start {Unit.Name}" } : diagnosis);
        (Escalation next, Remedy remedy) = _escalation.Decide(mayRepair ? diagnosis : diagnosis with { First = Remedy.None }, now);
        if (remedy is Remedy.Restart or Remedy.Rebuild && diagnosis.Wait > TimeSpan.Zero)
        {
            (next, remedy) = await ReviewAsync(next, remedy);
        }

        _escalation = next;
        if (_wasDown)
        {
            _working = machine.Mark();
            await ApplyAsync(remedy);
            return;
        }

        if (mayChange)
        {
            machine.Host.Delete(Unit.SuspendedFile, Unit.IncompleteFile);
        }

        if (_working.Elapsed > ReplacedDataKeptFor)
        {
            machine.Host.Delete(Unit.SetAside);
        }

        await _turn.ReleaseAsync();
    }

    /// <summary>For a remedy that rests only on time. One that is put off remains due.</summary>
    private async Task<(Escalation, Remedy)> ReviewAsync(Escalation next, Remedy remedy)
    {
        if (!_hasCorrectedFiles && await FileOwnership.TryCorrectAsync(Unit, machine))
        {
            _hasCorrectedFiles = true;
            return (new(), Remedy.Restart);
        }

        if (remedy == Remedy.Rebuild && _clock.IsEngineStarved)
        {
            return (_escalation, Remedy.None);
        }

        await (remedy == Remedy.Rebuild ? _turn.TakeAsync() : Task.CompletedTask);
        return (next, remedy);
    }

    private async Task<bool> IsStoppedByHandAsync() => !Unit.IsSuspended(machine) && await machine.Units.ShowAsync(Unit.Name) == "inactive";

    private async Task<Diagnosis> DiagnoseAsync(bool mayChange)
    {
        try
        {
            return await engine.DiagnoseAsync(mayChange);
        }
        catch (Exception failure) when (Failure.IsExpected(failure))
        {
            return new($"cannot be checked: {Failure.Brief(failure)}");
        }
    }

    private void Report(Diagnosis diagnosis)
    {
        string journal = $"journalctl -u quorate-repair -u {Unit.Name}";
        ServerProblem? problem = diagnosis.Problem is null ? null : new(
            Unit.Kind, ServerProblem.Down, $"{Unit.Title} on {machine.Node} {diagnosis.Problem}",
            diagnosis.Advice ?? (_clock.Shortage == RepairClock.Disks
                ? $"The disks of {machine.Node} are overloaded, so repairs wait longer. "
                    + $"Reduce their load, or move {Unit.Directory} to another disk"
                : _clock.Shortage is { } lacking ? $"{machine.Node} lacks {lacking}, so repairs wait longer. Reduce its load"
                : diagnosis.First == Remedy.None
                ? $"If this lasts, check the other servers and the network, and run on {machine.Node}: {journal}"
                : $"Quorate repairs this. If it lasts, run on {machine.Node}: {journal}"));
        if (problem?.Text != _problem?.Text)
        {
            machine.Host.Log(
                problem is null ? LogEvent.Recovered : LogEvent.Problem, problem?.Text ?? $"{Unit.Title} on {machine.Node} works again");
        }

        _problem = problem;
        HasResult = true;
    }

    private async Task ApplyAsync(Remedy remedy)
    {
        switch (remedy)
        {
            case Remedy.Restart:
                machine.Host.Log(LogEvent.Repair, $"restarting {Unit.Title}");
                await Unit.RestartAsync(machine);
                break;
            case Remedy.Rebuild:
                await RequireMembershipAsync();
                // That can take long, and the instance may have recovered meanwhile.
                if (await DiagnoseAsync(mayChange: false) is not ({ First: Remedy.Rebuild } or { Second: Remedy.Rebuild }))
                {
                    break;
                }

                machine.Host.Log(LogEvent.Repair, $"replacing the data of {Unit.Title} in {Unit.Directory}");
                await engine.RebuildAsync();
                break;
            case Remedy.Suspend:
                machine.Host.Log(LogEvent.Repair, $"stopping {Unit.Title} until the cause is gone");
                await Unit.StopAsync(machine);
                break;
        }
    }

    /// <summary>A server that was removed while it was down still has the passwords, and must not add itself again.</summary>
    private async Task RequireMembershipAsync()
    {
        (ClusterRecord? newest, string[] responders) = await machine.Peers.FetchAsync();
        if (machine.Peers.Others(await machine.Peers.StoreAsync(newest)).Length > 0 && responders.Length == 0)
        {
            throw new SetupException("no other server confirms that this one is a member");
        }
    }
}
