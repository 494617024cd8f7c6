namespace Quorate.Machine.Service.Engines;

/// <summary>Moves what this server's engines lead to the other servers before planned work. A failure never prevents the work.</summary>
internal static class HandOver
{
    /// <summary>With fewer, the other servers cannot work without this one.</summary>
    public const int ServersMin = 3;

    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(20);

    public static async Task TryAsync(string subject, LocalMachine machine, Func<LocalMachine, Task<bool>> move)
    {
        try
        {
            if (machine.Cluster.JoinedServers().Length >= ServersMin
                && await machine.WithinAsync(TimeMax, limit => move(machine with { Cancellation = limit })))
            {
                machine.Host.Log(LogEvent.Progress, $"  handed over {subject}");
            }
        }
        catch (Exception failure) when (Failure.IsExpected(failure))
        {
            machine.Host.Log(LogEvent.Warning, $"could not hand over {subject}: {Failure.Brief(failure)}. "
                + "The work continues, and commands may pause for longer. Run quorate doctor afterwards");
        }
    }
}
