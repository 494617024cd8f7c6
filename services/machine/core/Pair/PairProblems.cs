using Quorate.Model.Fencing;
using Quorate.Quorum.Core.Fencing;

namespace Quorate.Machine.Core.Pair;

/// <summary>A lack of redundancy in a pair.</summary>
/// <param name="Kind">One of the constants.</param>
/// <param name="Text">Without a final period.</param>
/// <param name="Remedy">The next step for an operator.</param>
internal sealed record PairProblem(string Kind, string Text, string Remedy)
{
    /// <summary>This server would not take over from its peer.</summary>
    public const string Takeover = "takeover";

    /// <summary>Only this server has the newest commits.</summary>
    public const string OneCopy = "one-copy";

    public const string AddTieBreaker = "Add a power fence device for each node with quorate device add, or a witness: "
        + "run quorate node token here, and quorate join --witness TOKEN on a third machine";

    /// <param name="now">The server's situation.</param>
    /// <param name="fenceFailure">Why the last attempt to fence failed, if it did.</param>
    public static IEnumerable<PairProblem> Of(PairSituation now, string? fenceFailure)
    {
        (string self, string peer) = now.Names;
        if (now.Etcd is { } etcd && etcd.IsInSync(self) && !etcd.IsInSync(peer) && !etcd.Keys.IsStrict)
        {
            yield return new(
                OneCopy, $"The cluster's data has one copy, on {self}, because {peer} is not its synchronous standby",
                $"Bring {peer} back; it rejoins by itself. Until then, protect the disk of {self}");
        }

        if ((!now.HasWitness || now.AwaitsPeer) && OfTakeover(now, fenceFailure) is var (text, remedy))
        {
            yield return new(Takeover, text, remedy);
        }
    }

    private static (string, string)? OfTakeover(PairSituation now, string? fenceFailure)
    {
        (string self, string peer) = now.Names;
        string confirm = (now.IsArmed ? $"{AcknowledgementRisk.Unlimited(new(peer))}. " : "")
            + $"If {peer} is powered off, run on {self}: quorate fence ack {peer}";
        return now switch
        {
            { AwaitsPeer: true, IsArmed: false } => (
                $"{self} waits for {peer}, which does not respond and may have newer data",
                $"Start {peer}. {confirm} --start-alone. That discards any changes that only {peer} has"
                + (now.HasWitness ? ", and may restart the services that still run" : "")),
            { AwaitsPeer: true, FenceDelay: null } =>
                ($"{peer} does not respond and has no power fence device, so nothing fails over", confirm),
            { AwaitsPeer: true, IsFencing: false } when PeerPowerRules.FindObstacle(now) is { } obstacle => (
                $"{peer} does not respond, and its fencing waits, because {obstacle}",
                $"Restore the connection. To fence it now, run on {self}: {FencePolicy.Override(new(peer))}. {confirm}"
                + (now.IsMaintenance ? ". Its services then start only after: quorate maintenance off" : "")),
            { AwaitsPeer: true } when fenceFailure is not null =>
                ($"{peer} does not respond and cannot be fenced, so nothing fails over: {fenceFailure}", confirm),
            { AwaitsPeer: true } => ($"{peer} does not respond, and is being fenced", "Wait for the takeover"),
            { FenceDelay: null } =>
                ($"{self} cannot take over from {peer}, because {peer} has no power fence device and there is no witness", AddTieBreaker),
            { IsArmed: false } when now.Etcd?.IsOnly(self) != true => (
                $"{self} cannot take over from {peer} until it has rejoined as a synchronous standby",
                $"If this lasts, run on {self}: journalctl -u quorate-pair -u quorate-postgresql"),
            _ => null,
        };
    }
}
