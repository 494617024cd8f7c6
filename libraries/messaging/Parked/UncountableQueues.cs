namespace Quorate.Hosting.Parked;

/// <summary>
/// Queues without a number: those that were never made, because nothing has failed yet, and those that their reader alone may count. RabbitMQ writes errors into its log
/// whenever somebody asks for one, so whoever counts again and again asks for these less and less often.
/// </summary>
/// <param name="time">What the pauses are measured by.</param>
internal sealed class UncountableQueues(TimeProvider time)
{
    /// <summary>So long the first answer counts; each further one twice as long.</summary>
    public static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(15);

    /// <summary>What is parked first of all in a queue is seen that much later at worst.</summary>
    public static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(10);

    private const int RememberedMax = 10_000;

    private readonly Dictionary<string, (QueueCount? Said, TimeSpan Pause, long At)> _remembered = [];

    /// <summary>What the broker says of a queue, or said of it last where it has no number.</summary>
    /// <param name="queue">Its name.</param>
    /// <param name="ask">Asks the broker.</param>
    public async Task<QueueCount?> CountAsync(string queue, Func<string, Task<QueueCount?>> ask)
    {
        long now = time.GetTimestamp();
        bool isRemembered = _remembered.TryGetValue(queue, out (QueueCount? Said, TimeSpan Pause, long At) last);
        if (isRemembered && time.GetElapsedTime(last.At, now) < last.Pause)
        {
            return last.Said;
        }

        QueueCount? said = await ask(queue);
        _remembered.Remove(queue);
        if (said is not { Ready: not null })
        {
            if (_remembered.Count == RememberedMax)
            {
                _remembered.Clear(); // the queues of nodes' lives that have ended, mostly
            }

            TimeSpan next = isRemembered ? last.Pause * 2 : PauseMin;
            _remembered[queue] = (said, next < PauseMax ? next : PauseMax, now);
        }

        return said;
    }
}
