using System.Net;
using System.Net.Sockets;

namespace Quorate.Machine.Service.Host;

/// <summary>Passes TCP connections on to a target that can change. TLS is between the client and the target.</summary>
/// <param name="holds">Without a target, connections wait for one. Otherwise they are refused.</param>
/// <param name="instead">Listened on in place of the server's address.</param>
internal sealed class Forwarder(ServerSockets sockets, int port, bool holds, IPAddress? instead = null) : IAsyncDisposable
{
    private const int ConnectionsMax = 1000;
    private const int BufferBytes = 16 * 1024;
    private static readonly TimeSpan HoldTimeMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    private volatile Period _period = new(null);
    private TcpListener? _listener;
    private Task _accepting = Task.CompletedTask;

    /// <summary>How long a client whose target is unreachable waits for another one.</summary>
    public TimeSpan SuccessorWait { get; init; }

    public bool IsOpen => _period.Target is not null;

    /// <summary>A change ends the connections to the previous target. Not thread-safe.</summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public void Use(DnsEndPoint? target)
    {
        if (target is null && !holds)
        {
            _listener?.Dispose();
            _listener = null;
        }

        TcpListener? opened = _listener is null && (target is not null || holds) ? _listener = sockets.Listen(port, instead) : null;
        if (!Equals(target, _period.Target))
        {
            (Period ended, _period) = (_period, new(target));
            ended.End.Cancel();
        }

        _accepting = opened is null ? _accepting : Task.WhenAll(_accepting, AcceptAsync(opened));
    }

    public async ValueTask DisposeAsync()
    {
        _listener?.Dispose();
        await _period.End.CancelAsync();
        await _accepting;
    }

    private static async Task CopyAsync(Socket from, Socket to, CancellationToken cancellation)
    {
        await using NetworkStream source = new(from);
        await using NetworkStream sink = new(to);
        await source.CopyToAsync(sink, BufferBytes, cancellation);
    }

    private async Task AcceptAsync(TcpListener listener)
    {
        for (List<Task> open = []; ;)
        {
            try
            {
                Socket client = await listener.AcceptSocketAsync();
                open.RemoveAll(forwarding => forwarding.IsCompleted);
                open.Add(ForwardAsync(client, hasRoom: open.Count < ConnectionsMax));
            }
            catch (SocketException failure) when (failure.SocketErrorCode != SocketError.OperationAborted)
            {
                await Task.Delay(AcceptPause);
            }
            catch (Exception closed) when (closed is SocketException or ObjectDisposedException or InvalidOperationException)
            {
                await Task.WhenAll(open).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return;
            }
        }
    }

    private async Task ForwardAsync(Socket client, bool hasRoom)
    {
        try
        {
            if (hasRoom && await AwaitTargetAsync() is var period && !await TryPassAsync(client, period) && SuccessorWait > TimeSpan.Zero)
            {
                await Task.Delay(SuccessorWait, period.End.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await TryPassAsync(client, _period);
            }
        }
        finally
        {
            client.Dispose();
        }
    }

    /// <summary>False if the target was not reached. Nothing has then been read from the client.</summary>
    private async Task<bool> TryPassAsync(Socket client, Period period)
    {
        if (period.Target is not { } target)
        {
            return false;
        }

        try
        {
            using Socket server = sockets.For(target.Host);
            client.NoDelay = true;
            client.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            await server.ConnectAsync(target, period.End.Token).AsTask().WaitAsync(ConnectTimeout);
            await Task.WhenAny(CopyAsync(client, server, period.End.Token), CopyAsync(server, client, period.End.Token));
            return true;
        }
        catch (Exception failure) when (failure is SocketException or TimeoutException or OperationCanceledException)
        {
            return false;
        }
    }

    private async Task<Period> AwaitTargetAsync()
    {
        if (_period is { Target: null } closed && holds)
        {
            await Task.Delay(HoldTimeMax, closed.End.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return _period;
    }

    /// <summary>The time during which one target is used.</summary>
    private sealed record Period(DnsEndPoint? Target)
    {
        public CancellationTokenSource End { get; } = new();
    }
}
