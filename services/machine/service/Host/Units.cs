namespace Quorate.Machine.Service.Host;

/// <summary>This machine's systemd units. A method waits for the result unless its name has Begin.</summary>
internal sealed class Units(LocalMachine machine)
{
    public Task EnableAsync(params string[] units) => RunAsync(["enable", "--quiet", "--now", .. units]);

    public Task EnableAtBootAsync(params string[] units) => RunAsync(["enable", "--quiet", .. units]);

    public Task DisableAtBootAsync(params string[] units) => RunAsync(["disable", .. units]);

    public Task DisableAsync(params string[] units) => RunAsync(["disable", "--now", .. units]);

    public Task BeginStartAsync(params string[] units) => RunAsync(["start", "--no-block", .. units]);

    public Task BeginStopAsync(params string[] units) => RunAsync(["stop", "--no-block", .. units]);

    public Task BeginRestartAsync(params string[] units) => RunAsync(["restart", "--no-block", .. units]);

    public Task RestartAsync(params string[] units) => RunAsync(["restart", .. units]);

    public Task RestartIfRunningAsync(params string[] units) => RunAsync(["try-restart", .. units]);

    public Task BeginRestartIfRunningAsync(params string[] units) => RunAsync(["try-restart", "--no-block", .. units]);

    public Task ReloadAsync(params string[] units) => RunAsync(["try-reload-or-restart", .. units]);

    public Task StopAsync(params string[] units) => RunAsync(["stop", .. units]);

    public Task StartAsync(string unit, TimeSpan? timeMax = null) => RunAsync(["start", unit], timeMax);

    /// <summary>Does not wait for the stop of a unit that is ordered after this one.</summary>
    public Task StopFirstAsync(string unit, TimeSpan timeMax) => RunAsync(["stop", "--job-mode=ignore-dependencies", unit], timeMax);

    public Task KillAsync(params string[] units) => RunAsync(["kill", "--signal=KILL", .. units]).OrNullAsync();

    public Task TerminateAsync(string unit) => RunAsync(["kill", "--kill-who=main", unit]).OrNullAsync();

    public Task ReadFilesAsync() => RunAsync(["daemon-reload"]);

    public async Task<string> ShowAsync(string unit, string property = "ActiveState") =>
        (await RunAsync(["show", "--value", "--property", property, unit])).Trim();

    public async Task<bool> IsEnabledAsync(string unit) => await RunAsync(["is-enabled", unit]).OrNullAsync() == "enabled\n";

    public async Task<bool> IsShuttingDownAsync(TimeSpan timeMax) =>
        await RunAsync(["show", "--value", "--property=SystemState"], timeMax).OrNullAsync() == "stopping\n";

    private Task<string> RunAsync(string[] arguments, TimeSpan? timeMax = null) => machine.RunAsync(["systemctl", .. arguments], timeMax);
}
