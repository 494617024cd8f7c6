namespace Quorate.Scheduler.Service.Alerts;

/// <summary>The settings under <c>Quorate:Alerts:NAME</c>.</summary>
internal sealed class AlertSettings
{
    public string Url { get; set; } = "";

    public string UrlFile { get; set; } = "";

    public string TokenFile { get; set; } = "";

    public string Script { get; set; } = "";

    public string? Kinds { get; set; }

    public string? Severity { get; set; }

    public int TimeoutSeconds { get; set; } = 10;

    public int RetrySeconds { get; set; } = 3_600;
}
