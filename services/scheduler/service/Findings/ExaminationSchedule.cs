using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Service.Diagnostics;

namespace Quorate.Scheduler.Service.Findings;

/// <summary>Keeps the stored <see cref="Examination"/> current, in the background.</summary>
internal sealed class ExaminationSchedule(DoctorQuery doctor, TimeProvider time)
{
    /// <summary>In a large cluster, the simulations take at most this part of one processor.</summary>
    private const int DutyDivisor = 10;

    /// <summary>A cluster that keeps changing is examined after this many rounds.</summary>
    private const int RestlessRoundsMax = 6;

    private Task _running = Task.CompletedTask;
    private string? _digest;
    private int _restlessRounds;

    /// <summary>False while the next round has something to continue or to collect.</summary>
    public bool IsIdle => _running == Task.CompletedTask && _restlessRounds == 0;

    /// <summary>Call once per round. It throws the failure of the previous examination.</summary>
    public Task StepAsync(ClusterView cluster, Examination? stored, CancellationToken ct)
    {
        (string digest, Task previous) = (Examination.DigestOf(cluster), _running);
        (_restlessRounds, _digest) = (digest == _digest ? 0 : (_restlessRounds + 1) % RestlessRoundsMax, digest);
        bool isRestless = _restlessRounds > 0;
        if (!previous.IsCompleted || (isRestless && stored?.Describes(cluster) != false) || cluster.Freshness != Freshness.Fresh)
        {
            return Task.CompletedTask;
        }

        stored ??= new(time.GetUtcNow());
        _running = !isRestless && stored.IsInspectionDue(digest, time.GetUtcNow()) ? doctor.RunAsync(ct)
            : stored.Digest != digest ? SimulateAsync(stored, ct) : Task.CompletedTask;
        return previous;
    }

    public async Task EndAsync() => await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task SimulateAsync(Examination stored, CancellationToken ct) =>
        await Task.Delay(await doctor.SimulateAgainAsync(stored, ct) * DutyDivisor, time, ct);
}
