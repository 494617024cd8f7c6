using System.Collections.Immutable;
using Quorate.Model.Fencing;

namespace Quorate.Machine.Core.Pair;

/// <summary>How a server of a pair switches its peer off.</summary>
/// <param name="Methods">The peer's methods that cut its power. A server that only loses its disks could still commit.</param>
/// <param name="Delay">The wait before the first method; null if there is no method.</param>
internal sealed record PeerFencing(ImmutableArray<FenceMethod> Methods, TimeSpan? Delay)
{
    /// <summary>Decides a race where the configuration does not. Longer than most devices need to cut the power.</summary>
    public static readonly TimeSpan DelayDefault = TimeSpan.FromSeconds(5);

    public static PeerFencing None { get; } = new([], null);

    /// <summary>The peer's wait before it switches this server off; null if it cannot.</summary>
    public TimeSpan? RivalDelay { get; init; }

    /// <summary>The methods by which the peer switches this server off.</summary>
    public ImmutableArray<FenceMethod> RivalMethods { get; init; } = [];

    /// <summary>See <see cref="PairState.NeededTurnSeconds"/>; null until the fence log has been read.</summary>
    public int? NeededTurnSeconds { get; init; }

    /// <summary>How long a server whose network is down waits for it to return.</summary>
    public TimeSpan RideThrough { get; init; }

    /// <summary>The methods that can tell without a command whether the peer is off.</summary>
    public ImmutableArray<FenceMethod> Queryable =>
        Methods.RemoveAll(method => method.Devices.Any(device => device.Proof == FenceProof.ExitStatus));

    /// <param name="ofPeer">The peer's classified methods.</param>
    /// <param name="own">This server's.</param>
    /// <param name="isPeerFirst">cluster.conf lists the peer first, so the peer wins if the delays are equal.</param>
    /// <param name="postFailDelay">From cluster.conf.</param>
    public static PeerFencing Of(
        ImmutableArray<FenceMethod> ofPeer, ImmutableArray<FenceMethod> own, bool isPeerFirst, TimeSpan postFailDelay)
    {
        (ofPeer, own) = (WithoutOutletsOf(own, ofPeer), WithoutOutletsOf(ofPeer, own));
        if (ofPeer.Where(CutsPower).ToArray() is not [var first, .. var rest])
        {
            return None;
        }

        TimeSpan? rival = own.FirstOrDefault(CutsPower) is { } opposite ? DelayOf(opposite) : null;
        bool isTie = rival == DelayOf(first);
        FenceMethod immediate = first with { Devices = [.. first.Devices.Select(device => device with { Delay = TimeSpan.Zero })] };
        return new([immediate, .. rest], postFailDelay + DelayOf(first) + (isTie && isPeerFirst ? DelayDefault : TimeSpan.Zero))
        {
            RivalMethods = [.. own.Where(CutsPower)],
            RivalDelay = postFailDelay + rival + (isTie && !isPeerFirst ? DelayDefault : TimeSpan.Zero),
        };
    }

    /// <summary>With an outlet that both servers name, the sender could switch itself off.</summary>
    private static ImmutableArray<FenceMethod> WithoutOutletsOf(ImmutableArray<FenceMethod> sender, ImmutableArray<FenceMethod> methods) =>
        methods.RemoveAll(method => sender.SelectMany(each => each.Devices)
            .Any(outlet => method.Devices.Any(device => SharedOutlets.AreSame(device, outlet))));

    private static bool CutsPower(FenceMethod method) =>
        method.Devices.Where(device => device.Proof != FenceProof.None).ToArray() is [_, ..] devices
        && devices.All(device => device.CutsPower);

    private static TimeSpan DelayOf(FenceMethod method) => method.Devices.Max(device => device.Delay);
}
