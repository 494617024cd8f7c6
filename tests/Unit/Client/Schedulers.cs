using System.Net;
using Quorate.Client;

namespace Quorate.Tests.Unit.Client;

/// <summary>The schedulers "one" and "two". The last step of their script repeats; a null step refuses the connection.</summary>
internal sealed class Schedulers(params (HttpStatusCode Status, string Body)?[] script) : HttpMessageHandler
{
    public List<(string Address, string Body)> Requests { get; } = [];

    public IEnumerable<string> Hosts => Requests.Select(request => new Uri(request.Address).Host);

    public QuorateHttpClient Connect(Action<ClusterUnavailableException>? onRetry = null) =>
        new(["http://one", "http://two"], new HttpOptions { Handler = this, Time = new SkippingClock(), OnRetry = onRetry });

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        string body = request.Content is { } content ? await content.ReadAsStringAsync(cancellationToken) : "";
        Requests.Add(($"{request.RequestUri?.AbsoluteUri}", body));
        return script[Math.Min(Requests.Count, script.Length) - 1] is var (status, text)
            ? new HttpResponseMessage(status) { Content = new StringContent(text), RequestMessage = request }
            : throw new HttpRequestException("refused");
    }

    /// <summary>A pause of up to a second passes at once. A longer timer fires when the pauses add up to it.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private readonly List<Alarm> _alarms = [];
        private TimeSpan _now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => _now.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Alarm alarm = new(_now + dueTime, () => callback(state), _alarms);
            _alarms.Add(alarm);
            if (dueTime <= TimeSpan.FromSeconds(1))
            {
                _now += dueTime;
                foreach (Alarm due in _alarms.FindAll(other => other.At <= _now))
                {
                    due.Dispose();
                    due.Ring();
                }
            }

            return alarm;
        }
    }

    private sealed record Alarm(TimeSpan At, Action Ring, List<Alarm> Pending) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => throw new NotSupportedException();

        public void Dispose() => Pending.Remove(this);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
