namespace Quorate.Hosting.Outbox;

/// <summary>
/// The newest messages whose commits this process saw the synchronous standby confirm. Sending any other message takes a second commit,
/// because its row may be visible without being replicated (rule S14).
/// </summary>
internal sealed class ConfirmedMessages
{
    private const int CountMax = 1024;

    private readonly Lock _gate = new();
    private readonly HashSet<Guid> _ids = [];
    private readonly Queue<Guid> _order = [];

    public void Add(IEnumerable<Guid> ids)
    {
        lock (_gate)
        {
            foreach (Guid id in ids)
            {
                _ids.Add(id);
                _order.Enqueue(id);
                if (_order.Count > CountMax)
                {
                    _ids.Remove(_order.Dequeue());
                }
            }
        }
    }

    public bool Contains(Guid id)
    {
        lock (_gate)
        {
            return _ids.Contains(id);
        }
    }
}
