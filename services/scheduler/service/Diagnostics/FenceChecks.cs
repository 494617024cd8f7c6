using System.Collections.Concurrent;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Settings;

namespace Quorate.Scheduler.Service.Diagnostics;

/// <summary>Has one quorum replica check all fence devices now.</summary>
internal sealed class FenceChecks(IBusSender bus, QuorateOptions options)
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource<FenceCheckReport>> _waiting = new();

    /// <summary>The results; null if no replica reports them in time.</summary>
    public async Task<IReadOnlyList<FenceDeviceStatus>?> RunAsync(TimeSpan timeout, CancellationToken ct)
    {
        string id = NodeInspections.NewId();
        TaskCompletionSource<FenceCheckReport> report = _waiting[id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            return await bus.TryPublishAsync(new RequestMembership { RequestedBy = options.Replica, FenceCheck = id }, ct)
                ? (await report.Task.WaitAsync(timeout, ct)).Devices
                : null;
        }
        catch (TimeoutException)
        {
            return null;
        }
        finally
        {
            _waiting.TryRemove(id, out _);
        }
    }

    public void Receive(ArbiterSeen message)
    {
        if (message.FenceCheck is { } report)
        {
            foreach (string id in report.Requests)
            {
                _waiting.GetValueOrDefault(id)?.TrySetResult(report);
            }
        }
    }
}
