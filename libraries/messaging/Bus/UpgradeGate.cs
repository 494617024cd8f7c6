using Quorate.Hosting.Access;
using RabbitMQ.Client;

namespace Quorate.Hosting.Bus;

/// <summary>Asks the broker whether it admits nodes of 0.5.0, whose messages have no <c>user_id</c>.</summary>
/// <remarks>
/// The import that limits the nodes' users also takes <see cref="BusPermissions.UpgradeMark"/> from the daemons, so both change at once,
/// in any kind of installation and without a restart. A login that may do everything keeps the gate open, but has nothing to protect.
/// </remarks>
internal sealed class UpgradeGate(string prefix, TimeProvider time)
{
    public static readonly TimeSpan CacheTime = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ResponseWait = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private Task<bool>? _check;
    private long _checkedAt;
    private bool _wasOpen = true;

    /// <summary>Callers share a check that is running or recent. If the broker does not respond, its previous response holds.</summary>
    public Task<bool> IsOpenAsync(IConnection connection)
    {
        lock (_lock)
        {
            if (_check is null || (_check.IsCompleted && time.GetElapsedTime(_checkedAt) > CacheTime))
            {
                (_check, _checkedAt) = (CheckAsync(connection), time.GetTimestamp());
            }
            return _check;
        }
    }

    private async Task<bool> CheckAsync(IConnection connection)
    {
        try
        {
            _wasOpen = await Permission.IsGrantedAsync(
                connection, channel => channel.ExchangeDeleteAsync(prefix + BusPermissions.UpgradeMark)).WaitAsync(ResponseWait);
            return _wasOpen;
        }
        catch (Exception failure) when (failure is OperationCanceledException || RabbitMqHost.IsOutage(failure))
        {
            return _wasOpen;
        }
    }
}
