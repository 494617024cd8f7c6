using Quorate.Contracts.Views;
using Quorate.Hosting.Settings;
using Quorate.Scheduler.Core.Alerts;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>A webhook or script: the settings under <c>Quorate:Alerts:NAME</c>.</summary>
/// <remarks>These are not in <c>cluster.conf</c>, where an API token would suffice to run programs on a scheduler's machine.</remarks>
internal sealed class AlertTarget
{
    /// <summary>Older alerts are not sent, which matters when a target is configured again after a pause.</summary>
    public const int AgeSecondsMax = 86_400;

    private const int TimeoutSecondsMax = 300;

    public string Name { get; private set; } = "";

    /// <summary>May contain a secret, and is never logged.</summary>
    public string Url { get; set; } = "";

    public string UrlFile { get; set; } = "";

    public string TokenFile { get; set; } = "";

    public string? Token { get; private set; }

    public string Script { get; set; } = "";

    public string Kinds { get; set; } = string.Join(',', AlertRules.Kinds);

    public string Severity { get; set; } = AlertRules.Severities[0];

    public int TimeoutSeconds { get; set; } = 10;

    public int RetrySeconds { get; set; } = 3_600;

    private string[] KindList => Kinds.Split(',', StringSplitOptions.TrimEntries);

    /// <exception cref="SettingsException">A setting is unknown or invalid.</exception>
    public static AlertTarget Read(IConfigurationSection section)
    {
        AlertTarget target = new() { Name = section.Key.ToLowerInvariant() };
        if (section.Value is not null)
        {
            throw new SettingsException($"{section.Path}: name the alert target, as in Quorate:Alerts:NAME:Url");
        }

        try
        {
            section.Bind(target, binder => binder.ErrorOnUnknownConfiguration = true);
        }
        catch (InvalidOperationException failure)
        {
            throw new SettingsException($"{section.Path}: {failure.Message}", failure);
        }

        if (new[] { target.Url, target.UrlFile, target.Script }.Count(value => value.Length > 0) != 1)
        {
            throw new SettingsException($"{section.Path}: set exactly one of Url, UrlFile and Script");
        }

        target.Url = target.UrlFile.Length > 0 ? SecretFile.Read(target.UrlFile) : target.Url;
        target.Token = target.TokenFile.Length > 0 ? SecretFile.Read(target.TokenFile) : null;
        return target.Problem() is { } problem ? throw new SettingsException($"{section.Path}:{problem}") : target;
    }

    public bool Accepts(AlertView alert) =>
        KindList.Contains(alert.Kind) && AlertRules.Severities.IndexOf(alert.Severity) >= AlertRules.Severities.IndexOf(Severity);

    private string? Problem() =>
        Script.Length > 0 && !Path.IsPathRooted(Script) ? "Script must be an absolute path"
        : Url.Length > 0 && !(Uri.TryCreate(Url, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https")
            ? "Url must be an http or https URL"
        : Token.AsSpan().ContainsAnyExceptInRange(' ', '~') ? "TokenFile must contain printable ASCII characters only"
        : !KindList.All(AlertRules.Kinds.Contains) ? $"Kinds must be a list of {string.Join(", ", AlertRules.Kinds)}"
        : !AlertRules.Severities.Contains(Severity) ? $"Severity must be one of {string.Join(", ", AlertRules.Severities)}"
        : TimeoutSeconds is < 1 or > TimeoutSecondsMax ? $"TimeoutSeconds must be 1 to {TimeoutSecondsMax}"
        : RetrySeconds is < 0 or > AgeSecondsMax ? $"RetrySeconds must be 0 to {AgeSecondsMax}"
        : null;
}
