using System.Net.Mail;
using Quorate.Contracts.Views;
using Quorate.Hosting.Settings;
using Quorate.Scheduler.Core.Alerts;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>A receiver of alerts, from the cluster's table or from the settings under <c>Quorate:Alerts:NAME</c>.</summary>
/// <param name="Name">In lower case.</param>
/// <param name="Options">Can contain secrets, and is never logged.</param>
internal sealed record AlertTarget(string Name, AlertTargetRequest Options)
{
    /// <summary>Older alerts are not sent, which matters when a target is configured again after a pause.</summary>
    public const int AgeSecondsMax = 86_400;

    private const int TimeoutSecondsMax = 300;
    private const int OptionLengthMax = 2_000;

    public bool IsFromSettings { get; init; }

    public int TimeoutSeconds { get; init; } = 10;

    public int RetrySeconds { get; init; } = 3_600;

    public Uri Smtp => new(Options.Smtp ?? "smtp://localhost");

    public string[] Recipients => $"{Options.Mail}".Split(',', StringSplitOptions.TrimEntries);

    private string Severity => Options.Severity ?? "warning";

    private string[] Kinds => Options.Kinds?.Split(',', StringSplitOptions.TrimEntries) ?? [.. AlertRules.Kinds];

    /// <exception cref="SettingsException">A setting is unknown or invalid.</exception>
    public static AlertTarget Read(IConfigurationSection section)
    {
        AlertSettings read = new();
        if (section.Value is not null)
        {
            throw new SettingsException($"{section.Path}: name the alert target, as in Quorate:Alerts:NAME:Url");
        }

        try
        {
            section.Bind(read, binder => binder.ErrorOnUnknownConfiguration = true);
        }
        catch (InvalidOperationException failure)
        {
            throw new SettingsException($"{section.Path}: {failure.Message}", failure);
        }

        if (new[] { read.Url, read.UrlFile, read.Script }.Count(value => value.Length > 0) != 1)
        {
            throw new SettingsException($"{section.Path}: set exactly one of Url, UrlFile and Script");
        }

        AlertTargetRequest options = new()
        {
            Webhook = read.UrlFile.Length > 0 ? SecretFile.Read(read.UrlFile) : read.Url.Length > 0 ? read.Url : null,
            Script = read.Script.Length > 0 ? read.Script : null,
            Secret = read.TokenFile.Length > 0 && read.Script.Length == 0 ? SecretFile.Read(read.TokenFile) : null,
            Kinds = read.Kinds,
            Severity = read.Severity,
        };
        AlertTarget target = new(section.Key.ToLowerInvariant(), options)
        {
            IsFromSettings = true, TimeoutSeconds = read.TimeoutSeconds, RetrySeconds = read.RetrySeconds,
        };
        return target.Problem() is { } problem ? throw new SettingsException($"{section.Path}: {problem}") : target;
    }

    /// <summary>A target that received an incident also receives its reduction in severity and its end.</summary>
    public bool Accepts(AlertView alert) => (Kinds.Contains(alert.Kind) || (Kinds.Contains("service") && alert.Services is not null))
        && Math.Max(RankOf(alert.Severity), RankOf(alert.FormerSeverity)) >= RankOf(Severity);

    public AlertTargetView View()
    {
        (string type, string destination) = Options switch
        {
            { Mail: { } recipients } => ("mail", $"{recipients} via {Smtp.Authority}"),
            { Webhook: { } url } => ("webhook", HostOf(url)),
            { Alertmanager: { } url } => ("alertmanager", HostOf(url)),
            _ => ("script", $"{Options.Script}"),
        };
        return new()
        {
            Name = Name, Type = type, Destination = destination, Severity = Severity, Kinds = string.Join(',', Kinds),
            Source = IsFromSettings ? "settings" : "cluster",
        };

        static string HostOf(string url) => new Uri(url).GetComponents(UriComponents.SchemeAndServer, UriFormat.UriEscaped);
    }

    /// <summary>Why it is invalid; null if it is valid. The text quotes no option.</summary>
    public string? Problem() => Options switch
    {
        _ when new[] { Options.Mail, Options.Webhook, Options.Alertmanager, Options.Script }.Count(value => value is not null) != 1 =>
            "give exactly one of mail, webhook, alertmanager and script",
        _ when new[] { Options.Mail, Options.Webhook, Options.Alertmanager, Options.Script, Options.Smtp, Options.From, Options.Secret }
            .Any(value => value is not null && (value.Length > OptionLengthMax || value.Any(char.IsControl))) =>
            $"an option has at most {OptionLengthMax} characters, and no control character",
        { Mail: not null } when MailProblem() is { } problem => problem,
        { Mail: null } and ({ Smtp: not null } or { From: not null }) => "smtp and from apply only to mail",
        { Script: { } script } when !Path.IsPathRooted(script) => "the script must be an absolute path",
        { Script: not null, Secret: not null } => "a script takes no secret",
        _ when (Options.Webhook ?? Options.Alertmanager) is { } url && !IsUrl(url, "http", "https") => "the URL must be http or https",
        { Mail: null } when Options.Secret.AsSpan().ContainsAnyExceptInRange(' ', '~') => "the token must be printable ASCII",
        _ when !Kinds.All(AlertRules.Kinds.Contains) => $"the kinds must be a list of {string.Join(", ", AlertRules.Kinds)}",
        _ when RankOf(Severity) < 0 => $"the severity must be one of {string.Join(", ", AlertRules.Severities)}",
        _ when TimeoutSeconds is < 1 or > TimeoutSecondsMax => $"TimeoutSeconds must be 1 to {TimeoutSecondsMax}",
        _ when RetrySeconds is < 0 or > AgeSecondsMax => $"RetrySeconds must be 0 to {AgeSecondsMax}",
        _ => null,
    };

    private static int RankOf(string? severity) => AlertRules.Severities.IndexOf(severity ?? "");

    private static bool IsUrl(string text, params string[] schemes) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && schemes.Contains(url.Scheme) && url.Host.Length > 0;

    private static bool IsAddress(string text) => MailAddress.TryCreate(text, out MailAddress? parsed) && parsed.Address == text;

    private string? MailProblem() =>
        !Recipients.Append(Options.From ?? "a@b").All(IsAddress) ? "a mail address must have the form USER@DOMAIN"
        : Options.Smtp is { } url && !IsUrl(url, "smtp", "smtps") ? "the mail server must be smtp://[USER@]HOST[:PORT], or smtps://..."
        : Smtp.UserInfo.Contains(':') ? "give the password as the secret, and not in the URL"
        : (Smtp.UserInfo.Length > 0) != (Options.Secret is not null) ? "a user in the mail server's URL and a password need each other"
        : null;
}
