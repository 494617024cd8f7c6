using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Dashboard;

/// <summary>Formats values for people.</summary>
internal static class Display
{
    public static string Name(ServiceName service) => ServiceName.Parse(service.Name) == service ? service.Name : service.Value;

    public static string Word(Enum value) => value.ToString().ToLowerInvariant();

    /// <summary>The health that the API reports.</summary>
    public static string Health(ServiceView service) => Word(service.Health ?? ServiceHealth.Unknown);

    public static string Reason(ServiceView service) => service.HealthReason ?? service.Reason;

    /// <summary>True for a service that is listed as a problem, because of its health or a flag.</summary>
    public static bool NeedsAttention(ServiceView service) => Rank(service) < 2;

    /// <summary>Sorts the worst service first.</summary>
    public static int Rank(ServiceView service) =>
        service.Flags.Append(Health(service)).Min(word => Tone(word) switch { "bad" => 0, "warn" => 1, _ => 2 });

    public static string Outcome(FenceAttempted attempt) => attempt.Outcome switch
    {
        "isOff" => "node is off",
        "isOn" => "node is on",
        "timedOut" => "timed out",
        "unstartable" => "agent cannot run",
        var word => word,
    };

    public static (string Text, string Tone) Result(OperationView operation) => operation.Result switch
    {
        null => (operation.State == "accepted" ? "queued" : "in progress", "busy"),
        ResultCode.Success when operation is { Command: "enable" or "relocate" or "migrate", Node: { } asked, Owner: { } owner }
            && owner != asked => ($"ended on {owner}", "bad"),
        ResultCode.Success => ("succeeded", "good"),
        _ when operation.IsRefused => ("refused", "warn"),
        ResultCode.Warning => ("not verified", "bad"),
        _ => ("failed", "bad"),
    };

    public static string Count(int count, string noun) => $"{count:N0} {noun}{(count == 1 ? "" : "s")}";

    public static string Duration(TimeSpan length) => length.TotalSeconds switch
    {
        < 1 => $"{Math.Max(0, length.TotalMilliseconds):0} ms",
        < 120 => $"{length.TotalSeconds:0.0} s",
        < 7200 => $"{length.TotalMinutes:0} min",
        < 172_800 => $"{length.TotalHours:0} h",
        _ => $"{length.TotalDays:0} days",
    };

    /// <summary>An SVG length: the share that <paramref name="part"/> has of <paramref name="whole"/>.</summary>
    public static string Percent(TimeSpan part, TimeSpan whole) =>
        FormattableString.Invariant($"{(whole > TimeSpan.Zero ? Math.Clamp(part / whole, 0, 1) * 100 : 0):0.###}%");

    /// <summary>The CSS class that colors a health, state, score, severity or simulated action.</summary>
    public static string Tone(string word) => word switch
    {
        "started" or "running" or "online" or "up" or "best" or "better" or "good" or "start" or "active" or "ok" or "done"
            or "isOff" or "completed" or "ready" => "good",
        "starting" or "stopping" or "migrating" or "move" or "migrate" or "adjust" or "reconfigure" or "frozen" or "drained"
            or "draining" or "deciding" or "rebooting" or "rejoining" or "returning" or "planned" => "busy",
        "recovering" or "degraded" or "partial" or "flapping" or "incomplete" or "warning" or "restart" or "wait" or "silent"
            or "migration-failed" or "no-successor" or "slow-stop" or "paused" or "unknown" or "differs" => "warn",
        "failed" or "recoverable" or "lost" or "unreachable" or "held" or "parked" or "unreadable" or "stop" or "unhealthy"
            or "error" or "critical" or "alert" or "emergency" or "down" or "timedOut" or "unstartable" or "unplanned" => "bad",
        _ => "idle",
    };
}
