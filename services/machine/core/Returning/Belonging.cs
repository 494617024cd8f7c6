using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Pair;

namespace Quorate.Machine.Core.Returning;

/// <summary>Decides whether a machine may take part in the cluster (decision 0051). Silence is never a reason to stay out.</summary>
/// <param name="Cluster">Its record.</param>
/// <param name="Own">Its facts.</param>
/// <param name="Responses">Those of the servers and the witness that respond.</param>
internal sealed record Belonging(ClusterRecord Cluster, MachineFacts Own, IReadOnlyList<MachineFacts> Responses)
{
    /// <summary>The machines that show a certificate of another cluster's authority.</summary>
    public IReadOnlyList<string> Foreign { get; init; } = [];

    /// <summary>Its facts from before its quorum replica started, and could see positions of another history; null if unknown.</summary>
    public MachineFacts? AtBoot { get; init; }

    /// <summary>Its term in a pair without a witness. The other layouts have theirs in the record.</summary>
    public long TermInPair { get; init; }

    /// <summary>The responding machines of this founding that take part.</summary>
    public IEnumerable<MachineFacts> Fellows => Active.Where(other => other.Founding == Own.Founding);

    private IEnumerable<MachineFacts> Active => Responses.Where(other => other.Exclusion is null);

    private string Rejoin => $"run quorate node token on a working server, and on {Own.Node}: quorate join --replace "
        + (Cluster.Witness == Own.Node ? "--witness TOKEN" : "TOKEN");

    /// <summary>Null if it may.</summary>
    /// <remarks>The witness can keep a booting machine out, but cannot stop one that runs.</remarks>
    public Exclusion? Decide() => Fellows.Where(MayExclude).Select(OfFellow)
        .Concat(Active.Except(Fellows).Where(MayExclude).Select(OfRival)).Append(OfForeign()).FirstOrDefault(found => found is not null);

    private bool MayExclude(MachineFacts other) => AtBoot is not null || other.Node != Cluster.Witness;

    private Exclusion? OfFellow(MachineFacts other) => other switch
    {
        { KnowsSender: false } when other.Revision > Own.Revision => other.HasNamesake
            ? Because(
                Exclusion.Replaced, "another machine has replaced it",
                $"If that one is gone, {Rejoin}. Otherwise reset this machine with: quorate node remove {Own.Node} --force")
            : Because(Exclusion.Removed, "it was removed", $"To reset it, run there: quorate node remove {Own.Node} --force"),
        { NamesakeBoot: { } boot } when boot != Own.Boot => Because(
            Exclusion.Copy, $"it is a copy: {other.Node} reaches another machine under that name",
            $"To reset the copy, run on it: quorate node remove {Own.Node} --force. To use it instead, switch the original off, "
            + "give the name to the copy, and run there: quorate node resume"),
        _ when other.Resumptions.Any(IsUndecided) => Because(
            Exclusion.Diverged, $"{other.Node} has continued from an older copy of the database, so each has changes that the other lacks",
            $"Both copies are kept. To continue with that of {other.Node}, {Rejoin}. To continue with that of {Own.Node}, switch the "
            + $"other servers off, and run on {Own.Node}: quorate node resume; quorate fence ack "
            + $"{string.Join(' ', Cluster.JoinedServers().Except([Own.Node]))} --start-alone"),
        _ => null,
    };

    /// <summary>True if the other server lacks commits of this one, and no forced start has since chosen one of the copies.</summary>
    private bool IsUndecided(Resumption resumption) => AtBoot is { HasServed: false } && resumption.Omits(AtBoot)
        && Math.Max(Cluster.Term, PairTerm.EraOf(TermInPair)) <= resumption.From.Era;

    /// <summary>A founding that works on most servers keeps working. Each name leads to one machine, so only one founding can.</summary>
    private Exclusion? OfRival(MachineFacts other) => HasMajority(Own.Founding) ? null
        : other.Founding < Own.Founding && HasMajority(other.Founding) ? RestoredBeside(other)
        : ByAge(other);

    private bool HasMajority(long founding) =>
        Active.Append(Own).Count(each => each.Founding == founding && each.HasServed) > Math.Max(1, Cluster.Servers.Count / 2);

    private Exclusion RestoredBeside(MachineFacts other) =>
        Outnumbered($"it was restored from a backup, but the cluster still runs on {other.Node}", other.Node);

    /// <summary>The later founding wins, unless it is a single restored server and the earlier one is still in use.</summary>
    private Exclusion? ByAge(MachineFacts other) => other.Founding > Own.Founding
        ? other.IsEstablished || other.HasNamesake || !Fellows.Append(Own).Any(each => each.HasServed)
            ? Outnumbered($"the cluster was restored from a backup on {other.Node}", other.Node) : null
        : other.HasServed && !Own.IsEstablished && Cluster.IsServer(Own.Node) && Cluster.Find(other.Node) is null
            ? RestoredBeside(other) : null;

    /// <summary>Such a certificate cannot be verified, so it stops no machine that has begun to work.</summary>
    private Exclusion? OfForeign() => Cluster.KnownServers().Except([Own.Node]).ToArray() is [var first, ..] others
        && others.All(Foreign.Contains) && !Own.HasServed
            ? Outnumbered($"{first} has another certificate authority, from a new init or from a rotation that one of them lacks", first)
            : null;

    private Exclusion Outnumbered(string reason, string rival) => Because(
        Exclusion.OtherFounding, reason,
        $"To add it to the cluster of {rival}, {Rejoin}. To keep its own data instead, switch {rival} off, and run on {Own.Node}: "
        + "quorate node resume");

    private Exclusion Because(string kind, string reason, string remedy) =>
        new(kind, $"{Own.Node} stays out of the cluster, because {reason}", remedy);
}
