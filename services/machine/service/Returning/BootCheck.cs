using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Repair;

namespace Quorate.Machine.Service.Returning;

/// <summary>quorate-check.service: before the other units start, asks whether this machine still belongs to the cluster.</summary>
/// <remarks>It keeps running until another machine has responded and the database has been compared (decision 0051).</remarks>
internal sealed class BootCheck(LocalMachine machine)
{
    public const string Unit = "quorate-check";

    private static readonly TimeSpan SurveyPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ComparisonPause = TimeSpan.FromMilliseconds(300);

    /// <summary>From before the quorum replica starts, and sees positions of another history.</summary>
    private readonly MachineFacts _atBoot = OwnFacts.Read(machine);
    private readonly CopyWatch _copy = new(machine);

    private bool IsUnconfirmed => machine.Host.Exists(BootFiles.Unconfirmed);

    private bool IsUncompared => machine.Host.Exists(BootFiles.Uncompared);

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
            Retry.RepeatAsync(
                () => SurveyAsync(isFirst: false), SurveyPause, machine, isDone: () => IsExcluded || !(IsUnconfirmed || IsUncompared)),
            Retry.RepeatAsync(_copy.CheckAsync, ComparisonPause, machine, isDone: () => IsExcluded || !IsUncompared));
    }

    private async Task BeginAsync()
    {
        // The unit also starts during init and join, and on a running machine after an upgrade.
        bool isBoot = machine.State.IsComplete && await machine.Units.ShowAsync("quorate-node") == "inactive"
            && await machine.Units.ShowAsync(EngineUnit.Etcd.Name) == "inactive";
        Array.ForEach(isBoot ? [BootFiles.Unconfirmed, BootFiles.Uncompared] : (string[])[], file => machine.Host.Write(new(file, "")));
        machine.Host.Write(new(BootFiles.Id, $"{Guid.NewGuid():N}"));
        if (isBoot && await SurveyAsync(isFirst: true) is { } newest)
        {
            await TermCheck.RunAsync(newest, machine);
        }
    }

    /// <summary>Returns the newest record; null if this machine stays out.</summary>
    private async Task<ClusterRecord?> SurveyAsync(bool isFirst)
    {
        (Belonging found, ClusterRecord newest) = await Survey.TakeAsync(machine, seeksNamesake: IsUnconfirmed);
        found = found with
        {
            Own = found.Own with { Acknowledged = _atBoot.Acknowledged, AcknowledgedAt = _atBoot.AcknowledgedAt },
            Foreign = isFirst || IsUncompared ? found.Foreign : [],
        };
        if (found.Decide() is { } exclusion)
        {
            await MachineExclusion.BeginAsync(exclusion, machine);
            return null;
        }

        _copy.Note(found);
        machine.Host.Delete(found.Fellows.Any() || machine.Peers.Others(newest) is [] ? [BootFiles.Unconfirmed] : []);
        return newest;
    }
}
