namespace Quorate.Contracts.Views;

/// <summary>The body of <c>POST /api/alerts/NAME/add</c>. It needs exactly one of the first four fields.</summary>
public sealed record AlertTargetRequest
{
    /// <summary>The recipients, separated by commas.</summary>
    public string? Mail { get; init; }

    /// <summary>A URL that gets each <see cref="AlertView"/> as a POST request.</summary>
    public string? Webhook { get; init; }

    /// <summary>The URL of an Alertmanager, such as <c>http://monitor:9093</c>.</summary>
    public string? Alertmanager { get; init; }

    /// <summary>The absolute path of a program on every scheduler's machine.</summary>
    public string? Script { get; init; }

    /// <summary>The mail server, as <c>smtp://[USER@]HOST[:PORT]</c> or <c>smtps://...</c>. By default, port 25 of localhost.</summary>
    public string? Smtp { get; init; }

    /// <summary>The sender of the mail. By default, <c>quorate@</c> and the scheduler's host name.</summary>
    public string? From { get; init; }

    /// <summary>The password for the mail server, or a bearer token.</summary>
    public string? Secret { get; init; }

    /// <summary>The lowest severity to send. By default, <c>warning</c>.</summary>
    public string? Severity { get; init; }

    /// <summary>The values of <see cref="AlertView.Kind"/> to send, separated by commas. By default, all.</summary>
    public string? Kinds { get; init; }
}
