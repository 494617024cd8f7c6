using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Repair;

namespace Quorate.Machine.Service.Returning;

/// <summary>quorate-check.service: before the other units start, asks whether this machine still belongs to the cluster.</summary>
/// <remarks>It keeps running until another machine has responded and the database has been compared (decision 0051).</remarks>
internal sealed class BootCheck(LocalMachine machine)
{
    public const string Unit = "quorate-check";

    private static readonly TimeSpan SurveyPause = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ComparisonPause = TimeSpan.FromMilliseconds(500);

    private readonly MachineFacts _atBoot = OwnFacts.Read(machine);
    private readonly CopyWatch _copy = new(machine);
    private string[]? _unheard;

    private bool IsUnconfirmed => machine.Host.Exists(BootFiles.Unconfirmed);

    private bool IsUncompared => machine.Host.Exists(BootFiles.Uncompared);

    /// <summary>Any server can be the one that has continued without this database.</summary>
    private bool AwaitsServer => IsUncompared && _unheard is not [];

    private bool IsExcluded => machine.Host.Exists(Exclusion.File);

    public async Task RunAsync(Action onReady)
    {
        if (machine.Store.FindExclusion() is { } exclusion)
        {
            machine.Host.Log(LogEvent.Excluded, $"{exclusion}");
        }
        else if (!machine.Host.Exists(BootFiles.Id))
        {
            await BeginAsync();
        }

        onReady();
        await Task.WhenAll(
            Loops.RepeatAsync(SurveyAsync, SurveyPause, machine, isDone: () => IsExcluded || !(IsUnconfirmed || AwaitsServer)),
            Loops.RepeatAsync(_copy.CheckAsync, ComparisonPause, machine, isDone: () => IsExcluded || !IsUncompared));
    }

    private async Task BeginAsync()
    {
        // The unit also starts during init and join, and on a running machine after an upgrade.
        bool isBoot = machine.State.IsComplete && await machine.Units.ShowAsync("quorate-node") == "inactive"
            && await machine.Units.ShowAsync(EngineUnit.Etcd.Name) == "inactive";
        Array.ForEach(isBoot ? [BootFiles.Unconfirmed, BootFiles.Uncompared] : (string[])[], file => machine.Host.Write(new(file, "")));
        machine.Host.Write(new(BootFiles.Id, $"{Guid.NewGuid():N}"));
        if (isBoot && await SurveyAsync() is { } newest)
        {
            await TermCheck.RunAsync(newest, machine);
        }
    }

    /// <summary>Returns the newest record; null if this machine stays out.</summary>
    private async Task<ClusterRecord?> SurveyAsync()
    {
        (Belonging found, ClusterRecord newest) = await Survey.TakeAsync(machine, seeksNamesake: IsUnconfirmed);
        found = found with { AtBoot = _atBoot, Foreign = IsUncompared ? found.Foreign : [] };
        if (found.Decide() is { } exclusion)
        {
            await MachineExclusion.BeginAsync(exclusion, machine);
            return null;
        }

        _unheard = _copy.Note(found).Unheard;
        machine.Host.Delete(found.Fellows.Any() || machine.Peers.Others(newest) is [] ? [BootFiles.Unconfirmed] : []);
        return newest;
    }
}
