using System.Collections.Immutable;
using System.Globalization;
using Quorate.Contracts;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Core.Placement;

/// <summary>The arrangements of one plan: one for each group of services with bonds between them in which somebody looks for a place.</summary>
internal sealed class Arrangements
{
    /// <summary>What it costs that a service of the best priority does not run.</summary>
    private const int IdleCost = 10_000;

    /// <summary>What it costs that a service does not come where it was asked to be: more than any domain would rather have.</summary>
    private const int MissedCost = 1_000;

    /// <summary>The cost of a dependent not returning to its node: above a domain's preference, below a request.</summary>
    private const int ResumeCost = 10;

    /// <summary>The promotion of a replica that is behind counts as this many moves.</summary>
    private const int BehindCost = 10_000;

    private readonly Dictionary<ServiceName, NodeName?> _places = [];
    private Dictionary<ServiceName, string> _notes = [];

    /// <summary>The services that run and have to move, so that others can run.</summary>
    public List<ServiceRecord> Movers { get; } = [];

    /// <summary>True if a running service breaks a constraint where it is.</summary>
    public bool MendsConstraint { get; private init; }

    /// <summary>Where a service shall be; false for one that no arrangement speaks of.</summary>
    public bool TryGet(ServiceName service, out NodeName? node) => _places.TryGetValue(service, out node);

    public bool LeavesOut(ServiceName service) => TryGet(service, out NodeName? node) && node is null;

    /// <summary>Why it has no place, or not certainly the best; "" where there is nothing to say.</summary>
    public string NoteOf(ServiceName service) => _notes.GetValueOrDefault(service, "");

    /// <summary>For a plan whose nodes are chosen otherwise.</summary>
    public Arrangements OnlyNotes() => new() { _notes = _notes };

    /// <summary>Arranges the groups of those that look for a place.</summary>
    /// <param name="board">Who runs where.</param>
    /// <param name="seekers">Those that look for a place, and those that run where they must not.</param>
    /// <param name="caseOf">Everything about one service.</param>
    public static Arrangements For(Board board, IReadOnlyCollection<ServiceRecord> seekers, Func<ServiceRecord, Case?> caseOf)
    {
        Arrangements all = new() { MendsConstraint = seekers.Any(record => record.State == ServiceState.Started && board.MayRun(record)) };
        HashSet<ServiceName> wanted = [.. seekers.Select(record => record.Name)];
        HashSet<ServiceName> seen = [];
        foreach (ServiceRecord seeker in seekers.Where(record => board.BondsOf(record.Name).Count > 0))
        {
            if (!seen.Contains(seeker.Name))
            {
                all.Arrange(board, GroupOf(board, seeker, seen), wanted, caseOf);
            }
        }

        return all;
    }

    /// <summary>All services that are tied to one, directly or through others.</summary>
    private static List<ServiceRecord> GroupOf(Board board, ServiceRecord first, HashSet<ServiceName> seen)
    {
        List<ServiceRecord> group = [];
        Queue<ServiceName> next = new([first.Name]);
        while (next.TryDequeue(out ServiceName name))
        {
            if (seen.Add(name) && board.Find(name) is { } record)
            {
                group.Add(record);
                foreach (Bond bond in board.BondsOf(name))
                {
                    next.Enqueue(bond.Other);
                }
            }
        }

        return group;
    }

    private void Arrange(Board board, List<ServiceRecord> group, HashSet<ServiceName> wanted, Func<ServiceRecord, Case?> caseOf)
    {
        List<(ServiceRecord Record, Case Case)> free = [];
        Dictionary<ServiceName, NodeName?> fixedPlaces = [];
        foreach (ServiceRecord record in group)
        {
            if (!board.IsParked(record.Name) && caseOf(record) is { } @case && (wanted.Contains(record.Name) || IsMovable(@case)))
            {
                free.Add((record, @case));
            }
            else
            {
                fixedPlaces[record.Name] = board.WillBe(record);
            }
        }

        ImmutableArray<Piece> pieces = [.. free
            .OrderBy(pair => pair.Case.Definition.Priority)
            .ThenBy(pair => board.Situation.Configuration.PositionOf(pair.Record.Name))
            .Select(pair => new Piece(pair.Record.Name, board.BondsOf(pair.Record.Name), Choices(pair.Case)))];
        var users = free.Where(pair => pair.Case.Definition.Uses is not null)
            .ToDictionary(pair => pair.Record.Name, pair => (pair.Case.Definition, pair.Record));
        Arrangement found = Arrangement.Find(pieces, fixedPlaces, board.Room is not { } room || users.Count < 2 ? null
            : (names, node) => room.Unfit(names.Where(users.ContainsKey).Select(name => users[name]), node) is []);
        Keep(free, found);
    }

    private void Keep(List<(ServiceRecord Record, Case Case)> free, Arrangement found)
    {
        string gaveUp = found.GaveUp
            ? string.Create(CultureInfo.InvariantCulture, $"the search for an arrangement of {free.Count} services that depend on each other ended after {Arrangement.StepsMax} steps")
            : "";
        foreach ((ServiceRecord record, Case @case) in free)
        {
            bool runs = @case.Standing == OwnerStanding.Online;
            NodeName? place = found.Places is { } places ? places[record.Name] : runs ? record.Owner : null;
            _places[record.Name] = place;
            if (runs && place is { } node && node != record.Owner)
            {
                Movers.Add(record);
            }

            if (gaveUp.Length > 0 || (place is null && !runs))
            {
                _notes[record.Name] = gaveUp.Length > 0 ? gaveUp : "no arrangement of the services that depend on each other leaves a node for it";
            }
        }
    }

    /// <summary>True for what runs at rest and may be moved by a rule. Others arrange around a guest that just failed to migrate.</summary>
    private static bool IsMovable(Case @case) =>
        @case is { Record: { State: ServiceState.Started, IsFrozen: false, Journey: null, Pending: null }, Standing: OwnerStanding.Online }
        && @case.Membership is { IsMaintenance: false, IsLocked: false }
        && !(@case.MustRest && Lifecycle.IsMigratory(@case.Definition));

    private static ImmutableArray<Choice> Choices(Case @case)
    {
        ServiceRecord record = @case.Record;
        NodeName? owner = @case.Standing == OwnerStanding.Online ? record.Owner : null;
        (NodeName? asked, int missed) = RestingServicePlanner.RequestedNode(@case) is { } target ? (target, MissedCost)
            : (StopOrderPlanner.ResumesOn(record, @case.Membership), ResumeCost);
        asked = asked is { } wanted && @case.Membership.IsAvailable(wanted) ? asked : null;
        List<Choice> choices = [];
        for (int index = 0; index < @case.Scores.Length; index++)
        {
            NodeScore score = @case.Scores[index];
            bool isHome = score.Node == owner;
            if (isHome || @case.FitsWithoutConstraints(index))
            {
                // What runs where no domain would put it may stay there; nothing else is sent there.
                bool isAsked = asked == score.Node;
                int moves = (owner is null ? 0 : 1) + ((isAsked && missed == MissedCost)
                    || Promotion.WhyBehind(@case.Board, @case.Definition, score.Node) is null ? 0 : BehindCost);
                Cost cost = isHome ? default
                    : isAsked ? new(0, moves, 0, default) : new(0, moves, asked is null ? 0 : missed, NodeScorers.Of(@case, index));
                choices.Add(new Choice(score.Node, cost));
            }
        }

        if (owner is { } unlisted && choices.All(choice => choice.Node != unlisted))
        {
            // It runs on a node that is no longer in the configuration: it may go on there.
            choices.Add(new Choice(unlisted, default));
        }

        if (owner is null)
        {
            int idle = Math.Max(1, IdleCost / (1 + Math.Min(@case.Definition.Priority, IdleCost)));
            choices.Add(new Choice(null, new Cost(idle, 0, 0, default)));
        }

        return [.. choices.OrderBy(choice => choice.Cost)];
    }
}
