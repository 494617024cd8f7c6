namespace Quorate.Hosting.Queries;

/// <summary>Gives the queries of each broker user a lane of their own, so that a flood delays only its sender.</summary>
/// <remarks>
/// All queries share one queue at the broker. One that finds its lane busy is therefore acknowledged and waits here, and a consumer that
/// runs in this lane takes it over. Like that queue, a lane drops its oldest queries.
/// </remarks>
internal sealed class QueryLanes(TimeProvider time)
{
    public const int RunningMax = 4;
    public const int WaitingMax = 2_000;

    /// <summary>Of all queries that wait in one lane.</summary>
    public const int WaitingBytesMax = 32 * 1024 * 1024;

    public static readonly TimeSpan WaitMax = Bus.RabbitMqHost.HintAgeMax;

    /// <summary>A consumer's own message stays unacknowledged while it works for others, which the broker tolerates only for a time.</summary>
    private static readonly TimeSpan TurnMax = TimeSpan.FromMinutes(2);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Lane> _lanes = [];

    /// <param name="user">The verified <c>user_id</c>. All senders without one share a lane.</param>
    /// <param name="bytes">The length of the query.</param>
    /// <param name="respond">May be called after this method has returned, or never.</param>
    /// <param name="cancellation">Of the consumer.</param>
    public async Task RunAsync(string? user, long bytes, Func<CancellationToken, Task> respond, CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        if (Enter(user ?? "", new(began, bytes, respond)) is not { } lane)
        {
            return;
        }

        Func<CancellationToken, Task>? next = respond;
        try
        {
            while (next is not null)
            {
                await next(cancellation);
                next = TakeOrLeave(lane, goesOn: time.GetElapsedTime(began) < TurnMax);
            }
        }
        finally
        {
            if (next is not null)
            {
                TakeOrLeave(lane, goesOn: false);
            }
        }
    }

    /// <summary>Null if the lane is busy.</summary>
    private Lane? Enter(string user, Query query)
    {
        lock (_gate)
        {
            Lane lane = _lanes[user] = _lanes.GetValueOrDefault(user) ?? new();
            if (lane.Running < RunningMax)
            {
                lane.Running++;
                return lane;
            }

            lane.Add(query);
            return null;
        }
    }

    private Func<CancellationToken, Task>? TakeOrLeave(Lane lane, bool goesOn)
    {
        lock (_gate)
        {
            while (goesOn && lane.Take() is { } query)
            {
                if (time.GetElapsedTime(query.ArrivedAt) < WaitMax)
                {
                    return query.Respond;
                }
            }

            lane.Running--;
            return null;
        }
    }

    private sealed record Query(long ArrivedAt, long Bytes, Func<CancellationToken, Task> Respond);

    private sealed class Lane
    {
        private readonly Queue<Query> _waiting = new();
        private long _bytes;

        public int Running { get; set; }

        public void Add(Query query)
        {
            _waiting.Enqueue(query);
            _bytes += query.Bytes;
            while (_waiting.Count > WaitingMax || _bytes > WaitingBytesMax)
            {
                Take();
            }
        }

        /// <summary>The oldest query; null if none waits.</summary>
        public Query? Take()
        {
            _bytes -= _waiting.TryDequeue(out Query? oldest) ? oldest.Bytes : 0;
            return oldest;
        }
    }
}
