using Quorate.Executor.Core.Exports;
using Quorate.Hosting.Fencing;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Exports;

/// <summary>Starts the rmtab service when it is first needed. systemd then keeps it running.</summary>
internal sealed class RmtabUnit(string unit, ILogger logger)
{
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private Task? _start;

    /// <summary>Every node needs the service before it takes over an export, to receive the owner's list of clients.</summary>
    public void Prepare(ConfigurationResult result)
    {
        if (_start is null && result.Configuration?.Services.Any(service => !ExportedTree.Of(service.Tree).Exports.IsEmpty) == true)
        {
            _start = StartAsync();
        }
    }

    /// <summary>Ends when the service is ready or has failed to start in time.</summary>
    public Task StartAsync()
    {
        lock (_gate)
        {
            return _start ??= Task.Run(async () =>
            {
                (int? code, string output) = await FenceAgentRunner.TryRunAsync(
                    new("systemctl", ["start", "--", unit]), "", static text => text, StartTimeMax, CancellationToken.None);
                if (code != 0)
                {
                    logger.RmtabNotStarted(unit, output);
                }
            });
        }
    }
}
