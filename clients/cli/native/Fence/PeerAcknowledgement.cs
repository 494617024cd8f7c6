using System.Diagnostics;
using Quorate.Cli.Api;
using Quorate.Contracts;
using Quorate.Machine.Core.Pair;

namespace Quorate.Cli.Fence;

/// <summary><c>quorate fence ack</c> on a server of a pair, whose database is down until its peer is known to be off.</summary>
internal static class PeerAcknowledgement
{
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromMinutes(3);

    /// <summary>A node counts as online until the restarted replica has missed its heartbeats for a lease.</summary>
    private static readonly TimeSpan LossTimeMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>The status, if this machine waits for that node.</summary>
    public static PairStatus? Find(NodeName node) =>
        InstalledCluster.IsSelected() && Local.LocalSurvey.ReadPair() is { AwaitsPeer: true } status && status.Peer == node.Value
            ? status : null;

    /// <summary>Acknowledges any node. A server that has just booted needs a lease time to find that its peer is silent.</summary>
    /// <param name="node">The node that is off.</param>
    /// <param name="startsAlone">See <see cref="RunAsync"/>.</param>
    /// <param name="acknowledge">Sends the command with the operator's request id.</param>
    /// <param name="repeat">Sends it with a new one.</param>
    /// <param name="cancellation">Ends the waits.</param>
    public static async Task<CommandReply> SendAsync(
        NodeName node, bool startsAlone, Func<Task<CommandReply>> acknowledge, Func<Task<CommandReply>> repeat,
        CancellationToken cancellation)
    {
        for (Stopwatch waited = Stopwatch.StartNew(); ; await Task.Delay(Pause, cancellation))
        {
            if (Find(node) is { } status)
            {
                return await RunAsync(status, startsAlone, repeat, cancellation);
            }

            try
            {
                return await acknowledge();
            }
            catch (NoAnswerException silence) when (silence is not AccessRefusedException && waited.Elapsed < LossTimeMax
                && (Find(node) is not null || (startsAlone && InstalledCluster.IsSelected() && IsPairServer())))
            {
                // The next round reads the status again.
            }
        }
    }

    /// <summary>Lets this server continue alone, and then stores the acknowledgement as in any cluster.</summary>
    /// <param name="status">From <see cref="Find"/>.</param>
    /// <param name="startsAlone">The operator accepts the loss of commits that only the peer has.</param>
    /// <param name="acknowledge">Sends the command; after a refusal it needs a new request id.</param>
    /// <param name="cancellation">Ends the waits.</param>
    public static async Task<CommandReply> RunAsync(
        PairStatus status, bool startsAlone, Func<Task<CommandReply>> acknowledge, CancellationToken cancellation)
    {
        if (!status.IsArmed && !startsAlone)
        {
            return new() { Result = ResultCode.Invalid, Reasons = [status.Notice ?? ""] };
        }

        if (!Environment.IsPrivilegedProcess)
        {
            throw new AccessRefusedException("the database is down, so this command must be run as root");
        }

        if (!status.IsArmed)
        {
            Console.Error.WriteLine(SurvivorStart.Warning([status.Peer]));
        }

        string written = $"{PairStatus.ConfirmationFile}.new";
        await File.WriteAllTextAsync(written, startsAlone ? PairStatus.StartAlone : PairStatus.PoweredOff, cancellation);
        File.Move(written, PairStatus.ConfirmationFile, overwrite: true);
        for (Stopwatch waited = Stopwatch.StartNew(), refused = new(); ; await Task.Delay(Pause, cancellation))
        {
            try
            {
                if (Local.LocalSurvey.ReadPair() is { AwaitsPeer: false })
                {
                    CommandReply reply = await acknowledge();
                    if (reply.Result != ResultCode.Invalid || refused.Elapsed > LossTimeMax)
                    {
                        return reply;
                    }

                    refused.Start();
                }
            }
            catch (NoAnswerException)
            {
                // The database and the scheduler are starting.
            }

            if (waited.Elapsed > StartTimeMax)
            {
                throw new NoAnswerException("the cluster did not start on this machine; see journalctl -u quorate-pair");
            }
        }
    }

    /// <summary>Every container host has the directory, but only a server of a pair has files in it.</summary>
    private static bool IsPairServer() => Directory.Exists(PairStatus.Directory) && Directory.EnumerateFiles(PairStatus.Directory).Any();
}
