namespace Quorate.Machine.Core.Repair;

/// <summary>An action on this server's instance of an engine.</summary>
internal enum Remedy
{
    None,
    Restart,

    /// <summary>Set the data aside, and copy it from the other servers.</summary>
    Rebuild,

    /// <summary>Stop the instance until another remedy starts it.</summary>
    Suspend,
}

/// <summary>The condition of this server's instance of an engine, and its treatment.</summary>
/// <param name="Problem">Completes "ENGINE on SERVER ..."; null if the instance works.</param>
/// <param name="Wait">How long the problem must last before a remedy.</param>
/// <param name="First">The first remedy; none if the cause is on other machines.</param>
/// <param name="Second">Alternates with the first, while the problem lasts.</param>
internal sealed record Diagnosis(string? Problem, TimeSpan Wait = default, Remedy First = Remedy.None, Remedy? Second = null)
{
    public static Diagnosis Working { get; } = new((string?)null);

    /// <summary>The next step for an operator, if it is not to check the other servers or to wait.</summary>
    public string? Advice { get; init; }

    /// <summary>Changes when earlier remedies say nothing about the next, so that the waits begin again.</summary>
    public long Occasion { get; init; }
}

/// <summary>Decides when a remedy is due. The waits double, so that a slow machine eventually gets the time that it needs.</summary>
/// <param name="Since">When the current wait began; null while no remedy is planned.</param>
/// <param name="Attempts">Remedies since the instance last worked.</param>
/// <param name="Occasion">See <see cref="Diagnosis.Occasion"/>.</param>
internal sealed record Escalation(TimeSpan? Since = null, int Attempts = 0, long Occasion = 0)
{
    private const int DoublingsMax = 5;

    private static readonly TimeSpan RepeatWaitMin = TimeSpan.FromSeconds(20);

    /// <summary>After a remedy the caller passes the next diagnosis, which begins a new wait.</summary>
    public (Escalation Next, Remedy Remedy) Decide(Diagnosis diagnosis, TimeSpan now)
    {
        if (diagnosis.Occasion != Occasion)
        {
            return new Escalation(Occasion: diagnosis.Occasion).Decide(diagnosis, now);
        }

        if (diagnosis.Problem is null || diagnosis.First == Remedy.None)
        {
            return (new(null, diagnosis.Problem is null ? 0 : Attempts, Occasion), Remedy.None);
        }

        TimeSpan since = Since ?? now;
        TimeSpan wait = Attempts < 2 || diagnosis.Wait > RepeatWaitMin ? diagnosis.Wait : RepeatWaitMin;
        return now - since < wait * (1 << Math.Min(Attempts / 2, DoublingsMax))
            ? (this with { Since = since }, Remedy.None)
            : (new(null, Attempts + 1, Occasion), Attempts % 2 == 0 ? diagnosis.First : diagnosis.Second ?? diagnosis.First);
    }
}
