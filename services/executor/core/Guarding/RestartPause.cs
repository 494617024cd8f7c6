namespace Quorate.Executor.Core.Guarding;

/// <summary>How long the guard waits before it restarts its executor.</summary>
/// <remarks>
/// The lease is not renewed during the pause, so a few crashes in a row must not lengthen it. After more, it grows until the lease
/// expires and the services move to a node whose executor works.
/// </remarks>
/// <param name="Crashes">Executors in a row that exited soon after their start.</param>
internal readonly record struct RestartPause(int Crashes)
{
    private const int PromptRestarts = 5;
    private const int MillisecondsMin = 100;
    private const int MillisecondsMax = 5_000;

    private static readonly TimeSpan HealthyLife = TimeSpan.FromSeconds(10);

    public TimeSpan Length =>
        TimeSpan.FromMilliseconds(Math.Min(MillisecondsMin * Math.Pow(2, Math.Max(0, Crashes - PromptRestarts)), MillisecondsMax));

    public RestartPause AfterExit(TimeSpan life) => new(life > HealthyLife ? 1 : Crashes + 1);
}
