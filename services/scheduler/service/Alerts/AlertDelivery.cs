using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Service.Alerts;

/// <summary>One attempt to deliver an alert, within the target's timeout.</summary>
internal static class AlertDelivery
{
    /// <returns>Null if the receiver accepted the alert.</returns>
    public static async Task<AlertFailure?> SendAsync(AlertTarget target, AlertView alert, TimeProvider time, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(target.TimeoutSeconds), time);
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            return target.Script.Length > 0
                ? await AlertScript.RunAsync(target.Script, alert, limit.Token)
                : await AlertWebhook.PostAsync(target, alert, limit.Token);
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            return new($"timed out after {target.TimeoutSeconds} s");
        }
    }
}
