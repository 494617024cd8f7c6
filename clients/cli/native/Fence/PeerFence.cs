using System.Diagnostics;
using Quorate.Cli.Api;
using Quorate.Contracts;
using Quorate.Machine.Core.Pair;

namespace Quorate.Cli.Fence;

/// <summary><c>quorate fence</c> on a server of a pair whose database is down, because the fencing of its peer waits.</summary>
internal static class PeerFence
{
    private static readonly TimeSpan FenceTimeMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    public static async Task<CommandReply> RunAsync(PairStatus status, bool isForced, CancellationToken cancellation)
    {
        if (!status.IsArmed || !isForced)
        {
            return SurvivorStart.Reply(ResultCode.Again, status.Notice ?? "");
        }

        if (!Environment.IsPrivilegedProcess)
        {
            throw new AccessRefusedException("the database is down, so this command must be run as root");
        }

        await File.WriteAllTextAsync(PairStatus.RequestFile, "", cancellation);
        try
        {
            for (Stopwatch waited = Stopwatch.StartNew(); waited.Elapsed < FenceTimeMax; await Task.Delay(Pause, cancellation))
            {
                if (Local.LocalSurvey.ReadPair() is { IsAlone: true })
                {
                    return SurvivorStart.Reply(ResultCode.Success, $"{status.Peer} was fenced");
                }
            }

            return SurvivorStart.Reply(ResultCode.Fail, $"{status.Peer} is not fenced yet; see journalctl -u quorate-pair");
        }
        finally
        {
            File.Delete(PairStatus.RequestFile);
        }
    }
}
