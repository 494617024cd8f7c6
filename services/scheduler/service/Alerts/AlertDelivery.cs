using Quorate.Contracts.Views;
using Quorate.Model;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>One attempt to deliver an alert, within the target's timeout.</summary>
internal static class AlertDelivery
{
    private const int ResponseLengthMax = 300;

    public static async Task<AlertOutcome> SendAsync(AlertTarget target, AlertView alert, TimeProvider time, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(target.TimeoutSeconds), time);
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        AlertOutcome outcome;
        try
        {
            outcome = await (target.Options switch
            {
                { Script: { } script } => AlertScript.RunAsync(script, alert, limit.Token),
                { Webhook: { } url } => AlertWebhook.PostAsync(new(url), target.Options.Secret, alert, limit.Token),
                { Alertmanager: { } url } =>
                    AlertWebhook.PostAsync(Alertmanager.RouteAt(url), target.Options.Secret, Alertmanager.BodyOf(alert), limit.Token),
                _ => AlertMail.SendAsync(target, alert, limit.Token),
            });
        }
        catch (Exception failure) when (!ct.IsCancellationRequested)
        {
            // No failure of alerting may stop the scheduler.
            outcome = new(
                timeout.IsCancellationRequested ? $"timed out after {target.TimeoutSeconds} s" : failure.GetBaseException().Message);
        }

        string response = target.Options.Secret is { Length: > 0 } secret
            ? outcome.Response.Replace(secret, "****", StringComparison.Ordinal) : outcome.Response;
        return outcome with { Response = PlainText.Shorten(PlainText.Line(response), ResponseLengthMax) };
    }
}
