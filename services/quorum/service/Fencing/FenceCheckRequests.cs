using System.Threading.Channels;
using Quorate.Contracts.V1;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>Requests from <c>quorate doctor</c> that wait for the next check of the fence devices.</summary>
internal sealed class FenceCheckRequests(ReplicaReporter reporter)
{
    private const int RequestsMax = 32;

    private readonly Channel<string> _requests =
        Channel.CreateBounded<string>(new BoundedChannelOptions(RequestsMax) { FullMode = BoundedChannelFullMode.DropOldest });

    public void Add(string id) => _requests.Writer.TryWrite(id);

    public List<string> Take()
    {
        List<string> taken = [];
        while (taken.Count < RequestsMax && _requests.Reader.TryRead(out string? id))
        {
            taken.Add(id);
        }

        return taken;
    }

    public Task RespondAsync(List<string> requests, IEnumerable<FenceDeviceStatus> devices, CancellationToken cancellation) =>
        requests.Count == 0
            ? Task.CompletedTask
            : reporter.PublishAsync(new FenceCheckReport { Requests = requests, Devices = [.. devices] }, cancellation);
}
