using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Quorum.Core;

namespace Quorate.Machine.Service.Repair;

/// <summary>Times a durable write beside the database. Like a replicated commit, it takes two flushes in a row.</summary>
internal sealed class FlushWatch(LocalMachine machine)
{
    private static readonly string TestFile = $"{EngineUnit.Database.Home}/flush-test";

    private volatile FlushHistory _history = new([]);

    /// <summary>True at first, because an earlier process may have reported the disk as slow.</summary>
    private bool _mayBeListed = true;

    public ServerProblem? Problem => _history.ProblemOf(machine.Node);

    public async Task CheckAsync()
    {
        if (!machine.Host.Exists(EngineUnit.Database.Directory))
        {
            return;
        }

        TimeSpan lease = machine.Lease;
        Measure(QuorumTiming.For(lease).HeartbeatInterval);
        if (_history.WereSlow.Contains(true))
        {
            machine.Alarm.Raise();
        }

        if (_history.NeedsMoreTime is { } isSlow && (isSlow || _mayBeListed))
        {
            _mayBeListed = true;
            await new PatroniCluster(machine).ReportDiskAsync(new EngineSettings(lease), isSlow);
            _mayBeListed = isSlow;
        }
    }

    private void Measure(TimeSpan limit)
    {
        Moment began = machine.Mark();
        try
        {
            machine.Host.Write(new(TestFile, "\n"));
            _history = _history.After(began.Elapsed > limit, machine.Host.Time.GetUtcNow());
            machine.Host.Delete(TestFile);
        }
        catch (IOException)
        {
            // The checks of the free space and of the database report a disk that refuses writes.
        }
    }
}
