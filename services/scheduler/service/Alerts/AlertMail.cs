using System.Net;
using System.Net.Security;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Model;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>Sends an alert as plain text over SMTP.</summary>
internal static class AlertMail
{
    private const int SubjectLengthMax = 160;

    /// <remarks>
    /// A password is sent only over verified TLS, or on loopback. Without one, TLS is used if it is offered, and as between mail servers
    /// the certificate is not checked.
    /// </remarks>
    public static async Task<AlertOutcome> SendAsync(AlertTarget target, AlertView alert, CancellationToken ct)
    {
        (Uri server, string? password) = (target.Smtp, target.Options.Secret);
        SecureSocketOptions security = server.Scheme == "smtps" ? SecureSocketOptions.SslOnConnect
            : server.IsLoopback ? SecureSocketOptions.None
            : password is null ? SecureSocketOptions.StartTlsWhenAvailable : SecureSocketOptions.StartTls;
        using TolerantClient client = new()
        {
            CheckCertificateRevocation = false,
            ServerCertificateValidationCallback =
                (_, _, _, errors) => errors == SslPolicyErrors.None || security == SecureSocketOptions.StartTlsWhenAvailable,
        };
        using MimeMessage message = MessageOf(target, alert);
        try
        {
            await client.ConnectAsync(server.IdnHost, Math.Max(0, server.Port), security, ct);
            await (password is null ? Task.CompletedTask : client.AuthenticateAsync(Uri.UnescapeDataString(server.UserInfo), password, ct));
            string response = await client.SendAsync(message, ct);
            await client.DisconnectAsync(quit: true, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return new(string.Join("; ", client.Refusals.Prepend($"SMTP status 250 {response}")), IsAccepted: true);
        }
        catch (SmtpCommandException refusal)
        {
            return new($"SMTP status {(int)refusal.StatusCode} {refusal.Message}");
        }
    }

    private static MimeMessage MessageOf(AlertTarget target, AlertView alert)
    {
        string severity = alert.Event == "resolved" ? "" : $"{alert.Severity}: ";
        string headline = PlainText.Line($"[{alert.Cluster}] {severity}{alert.Text.Split('\n')[0]}");
        string incident = alert.Incident is { } id ? $"Incident: {id}\n" : "";
        MimeMessage message = new()
        {
            Subject = PlainText.Shorten(headline, SubjectLengthMax),
            Body = new TextPart("plain") { Text = $"{alert.Text}\n\nCluster: {alert.Cluster}\nTime: {alert.At:u}\n{incident}" },
        };
        message.From.Add(new MailboxAddress("Quorate", target.Options.From ?? $"quorate@{Dns.GetHostName()}"));
        message.To.AddRange(target.Recipients.Select(recipient => new MailboxAddress(null, recipient)));
        message.Headers.Add("Auto-Submitted", "auto-generated");
        return message;
    }

    /// <summary>One refused recipient does not keep the mail from the others.</summary>
    private sealed class TolerantClient : SmtpClient
    {
        public List<string> Refusals { get; } = [];

        protected override SslClientAuthenticationOptions GetSslClientAuthenticationOptions(
            string host, RemoteCertificateValidationCallback remoteCertificateValidationCallback) =>
            Outbound.WithoutDownloads(base.GetSslClientAuthenticationOptions(host, remoteCertificateValidationCallback));

        protected override void OnRecipientNotAccepted(MimeMessage message, MailboxAddress mailbox, SmtpResponse response) =>
            Refusals.Add($"{mailbox.Address} is refused with {(int)response.StatusCode} {response.Response}");

        protected override void OnNoRecipientsAccepted(MimeMessage message) => throw new IOException(string.Join("; ", Refusals));
    }
}
