using System.Globalization;
using Quorate.Model.Resources;

namespace Quorate.Model.Fencing;

/// <summary>Computes the time limit of a fence agent, so that the agent is not killed while within its own timeouts.</summary>
public static class FenceTimeouts
{
    private const double SecondsMax = 24 * 60 * 60;

    /// <summary>fence_ovh sleeps for up to four minutes, which its metadata does not show.</summary>
    private const double OvhSleepSeconds = 240;

    /// <summary>The base limit plus the agent's waits and timeouts, as configured or by default. These add at most one day.</summary>
    public static TimeSpan Of(FenceDevice device, string action, TimeSpan baseLimit)
    {
        Dictionary<string, double> values = [];
        foreach ((string name, string value) in device.Metadata.Defaults.Concat(device.Options))
        {
            values[name.Replace('-', '_')] = Parse(value).TotalSeconds;
        }

        double seconds = values.Where(option => IsDuration(option.Key)).Sum(option => option.Value)
            + Parse(device.Metadata.ActionTimeouts.GetValueOrDefault(action)).TotalSeconds
            + (FenceClassifier.IsAgent(device, "fence_ovh") ? OvhSleepSeconds : 0);

        // The standard agents poll power_timeout times and wait power_wait for each plug, once per attempt. The sum has each once.
        int plugs = (device.Options.GetValueOrDefault("port") ?? device.Options.GetValueOrDefault("plug") ?? "").Split(',').Length;
        double attempts = 1 + (action == "on" ? values.GetValueOrDefault("retry_on") : 0);
        double pollSeconds = Math.Max(1, values.GetValueOrDefault("stonith_status_sleep"));
        seconds += values.GetValueOrDefault("power_timeout") * ((attempts * pollSeconds) - 1);
        seconds += values.GetValueOrDefault("power_wait") * ((attempts * plugs) - 1);
        return baseLimit + TimeSpan.FromSeconds(Math.Min(seconds, SecondsMax));
    }

    /// <summary>Reads a time such as <c>20</c>, <c>0.5s</c> or <c>1m</c>. Anything else is zero.</summary>
    internal static TimeSpan Parse(string? text) => TimeSpan.FromSeconds(Math.Min(SecondsOf(text) ?? 0, SecondsMax));

    /// <summary>Null if the text is not a time.</summary>
    internal static double? SecondsOf(string? text) =>
        double.TryParse(text?.Trim().TrimEnd('s'), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double seconds)
        && seconds >= 0 ? seconds : DurationText.Parse(text ?? "")?.TotalSeconds;

    /// <summary>The value for an agent. The standard agents fail every action if one of their times has a unit.</summary>
    internal static string WithoutUnit(string name, string value) =>
        name.Replace('-', '_') is "delay" or "login_timeout" or "power_timeout" or "power_wait" or "shell_timeout" or "stonith_status_sleep"
        && value.Any(char.IsLetter) && SecondsOf(value) is { } seconds
            ? Math.Ceiling(seconds).ToString(CultureInfo.InvariantCulture) : value;

    private static bool IsDuration(string name) => name is "delay" or "random_sleep_range"
        || name.EndsWith("_wait", StringComparison.Ordinal)
        || (name.EndsWith("timeout", StringComparison.Ordinal) && name != "disable_timeout");
}
