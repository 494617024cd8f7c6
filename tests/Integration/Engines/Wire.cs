using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Quorate.Tests.Integration.Engines;

/// <summary>A connection to a server that a test can cut: a port of its own, behind which the server is there or not.</summary>
internal sealed class Wire : IAsyncDisposable
{
    private readonly string _host;
    private readonly int _port;
    private readonly ConcurrentDictionary<TcpClient, byte> _ends = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _accepting;
    private volatile bool _isCut;
    private volatile TaskCompletionSource? _stalled;
    private volatile bool _takesConnections;

    private Wire(string host, int port)
    {
        _host = host;
        _port = port;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>While set, publisher confirms are lost; deliveries and AMQP heartbeats still pass.</summary>
    public bool DropsConfirms { get; set; }

    /// <summary>While set, new connections are accepted and get no response. The open ones keep working.</summary>
    public bool IgnoresNewConnections { get; set; }

    /// <summary>True once <see cref="StallChannels"/> or <see cref="Stall"/> has held something back.</summary>
    public bool HasStalled { get; private set; }

    /// <summary>A wire to the broker of an amqp address.</summary>
    public static Wire To(Uri address) => new(address.Host, address.Port);

    /// <summary>The address with this wire in between.</summary>
    public string Through(Uri address) => new UriBuilder(address) { Host = "127.0.0.1", Port = Port }.Uri.AbsoluteUri;

    /// <summary>As when the server is killed: what is open breaks, and nothing new gets through.</summary>
    public void Cut()
    {
        _isCut = true;
        foreach (TcpClient end in _ends.Keys)
        {
            end.Close();
        }
        _stalled?.TrySetResult();
        _stalled = null;
    }

    /// <summary>As when the server hangs: all is open, and nothing comes through.</summary>
    public void Stall() => _stalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>As when a broker waits for one that has died: connections are made, and nothing on them is answered.</summary>
    public void StallChannels()
    {
        _takesConnections = true;
        Stall();
    }

    /// <summary>The server is there again.</summary>
    public void Heal()
    {
        _isCut = _takesConnections = false;
        _stalled?.TrySetResult();
        _stalled = null;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Stop();
        Cut();
        await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> carrying = [];
        while (!_stop.IsCancellationRequested)
        {
            TcpClient near = await _listener.AcceptTcpClientAsync(_stop.Token);
            if (_isCut)
            {
                near.Close();
                continue;
            }
            if (IgnoresNewConnections)
            {
                _ends[near] = 0;
                continue;
            }
            carrying.RemoveAll(static task => task.IsCompleted);
            carrying.Add(CarryAsync(near));
        }
        await Task.WhenAll(carrying);
    }

    private async Task CarryAsync(TcpClient near)
    {
        using TcpClient far = new();
        using TcpClient kept = near;
        try
        {
            _ends[near] = 0;
            _ends[far] = 0;
            await far.ConnectAsync(_host, _port);
            await Task.WhenAny(PumpAsync(near, far, isFromServer: false), PumpAsync(far, near, isFromServer: true));
        }
        catch (Exception broken) when (broken is IOException or SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // Cut, or ended by one side.
        }
        finally
        {
            _ends.TryRemove(near, out _);
            _ends.TryRemove(far, out _);
        }
    }

    /// <summary>AMQP 0-9-1: a frame begins with its type, here a method, and the number of its channel; that of the connection itself is 0.</summary>
    private static bool IsOfChannel(byte[] frame) => frame[0] == 1 && (frame[1] | frame[2]) != 0;

    /// <summary>Removes <c>basic.ack</c> frames (13 bytes of payload, class 60, method 80) and returns the new length.</summary>
    private static int RemoveConfirms(Span<byte> bytes)
    {
        const int TypeAndChannelBytes = 3;
        const int FrameBytes = 21;
        ReadOnlySpan<byte> confirm = [0, 0, 0, 13, 0, 60, 0, 80];
        while (bytes.IndexOf(confirm) - TypeAndChannelBytes is >= 0 and var start && start + FrameBytes <= bytes.Length)
        {
            bytes[(start + FrameBytes)..].CopyTo(bytes[start..]);
            bytes = bytes[..^FrameBytes];
        }
        return bytes.Length;
    }

    private async Task PumpAsync(TcpClient from, TcpClient to, bool isFromServer)
    {
        byte[] buffer = new byte[16 * 1024];
        try
        {
            while (await from.GetStream().ReadAsync(buffer) is var count and > 0)
            {
                if (_stalled is { } stalled && (!_takesConnections || IsOfChannel(buffer)))
                {
                    HasStalled = true;
                    await stalled.Task;
                }
                count = DropsConfirms && isFromServer ? RemoveConfirms(buffer.AsSpan(0, count)) : count;
                await to.GetStream().WriteAsync(buffer.AsMemory(0, count));
            }
        }
        catch (Exception broken) when (broken is IOException or SocketException or ObjectDisposedException or InvalidOperationException)
        {
            // Cut, or ended by one side.
        }
    }
}
