using System.Data.Common;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Hosting.Database;

namespace Quorate.Scheduler.Service.Events;

/// <summary>Events as they happen, for as long as somebody listens. Resumed by the id of the last one heard, nothing is missed or told twice.</summary>
internal sealed class EventStream(IDatabase database, EventBell bell, TimeProvider time)
{
    /// <summary>So many listen at one replica at most.</summary>
    public const int ListenersMax = 100;

    /// <summary>A stream that has nothing to tell says so, or nobody would find out that the other end is gone.</summary>
    public static readonly TimeSpan AliveEvery = TimeSpan.FromSeconds(15);

    private const string Alive = "alive";
    private const string Gap = "gap";

    private int _listeners;

    /// <summary>False when all places are taken.</summary>
    public bool HasRoom => Volatile.Read(ref _listeners) < ListenersMax;

    /// <summary>Tells what happened behind a position, and from then on what happens; ends with its reader, or when the database is away.</summary>
    /// <param name="after">Where to go on; null for what happens from now on.</param>
    /// <param name="service">Only about this one; null for all.</param>
    /// <param name="ct">Ends it.</param>
    public async IAsyncEnumerable<SseItem<EventView?>> FollowAsync(EventPosition? after, ServiceName? service, [EnumeratorCancellation] CancellationToken ct)
    {
        int listeners = Interlocked.Increment(ref _listeners);
        try
        {
            // Many who come at the same moment all find room when they ask for it.
            if (listeners > ListenersMax)
            {
                yield break;
            }

            if (await BeginAsync(after, ct) is not var (position, isMissing))
            {
                yield break;
            }

            if (isMissing && after is { } unknown)
            {
                yield return new SseItem<EventView?>(Missing(unknown), Gap);
            }

            // Whoever comes back before anything happened goes on from here.
            yield return AliveAt(position);
            while (true)
            {
                Task next = bell.Next;
                if (await PageAsync(position, service, ct) is not { } page)
                {
                    yield break;
                }

                foreach (EventView told in page)
                {
                    position = EventPosition.Parse(told.Id) ?? position;
                    yield return new SseItem<EventView?>(told, told.Kind) { EventId = told.Id };
                }

                if (page.Count == 0 && !await bell.WaitAsync(next, AliveEvery, ct))
                {
                    yield return AliveAt(position);
                }
            }
        }
        finally
        {
            Interlocked.Decrement(ref _listeners);
        }
    }

    private async Task<(EventPosition Position, bool IsMissing)?> BeginAsync(EventPosition? after, CancellationToken ct)
    {
        try
        {
            EventPosition newest = await EventStore.LastAsync(database, 1, null, ct) is [var last] ? EventPosition.Parse(last.Id) ?? EventPosition.Start : EventPosition.Start;
            if (after is not { } known || known == EventPosition.Start)
            {
                return (after ?? newest, false);
            }

            bool isMissing = !await EventStore.KnowsAsync(database, known, ct);
            // One from the future is that of another database: nothing would ever be told behind it.
            return (isMissing && known.CompareTo(newest) > 0 ? newest : known, isMissing);
        }
        catch (Exception outage) when (outage is DbException or TimeoutException or DatabaseForgetsException)
        {
            return null;
        }
    }

    /// <summary>The next events; null while the database is unavailable, in which case the client reconnects.</summary>
    private async Task<IReadOnlyList<EventView>?> PageAsync(EventPosition position, ServiceName? service, CancellationToken ct)
    {
        try
        {
            return await EventStore.AfterAsync(database, position, service, ct);
        }
        catch (Exception outage) when (outage is DbException or TimeoutException or DatabaseForgetsException)
        {
            return null;
        }
    }

    private static SseItem<EventView?> AliveAt(EventPosition position) => new(null, Alive) { EventId = position.ToString() };

    private EventView Missing(EventPosition known) => new()
    {
        Id = known.ToString(),
        At = time.GetUtcNow(),
        Kind = Gap,
        Text = $"event {known} is not known here or has expired; later events may be missing, so read the current status first",
    };
}
