using System.Net.Sockets;
using Tmds.DBus.Protocol;

namespace Quorate.Executor.Guard.Units;

/// <summary>Opens systemd's private socket for the D-Bus library, and sends <c>BEGIN</c> together with <c>AUTH</c>, as systemctl does.</summary>
/// <remarks>
/// The library would send <c>BEGIN</c> just before its first message. If systemd reads both at once, it leaves that message in its buffer
/// until more data arrives, and the library waits for the reply for ever.
/// </remarks>
internal sealed class SystemdSocket(string path) : DBusConnectionOptions
{
    protected override async ValueTask<SetupResult> SetupAsync(CancellationToken cancellationToken)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
            return new() { ConnectionStream = new EarlyBeginStream(socket), UserId = "0" };
        }
        catch (SocketException failure)
        {
            socket.Dispose();
            throw new DBusConnectFailedException(failure.Message, failure);
        }
    }

    private sealed class EarlyBeginStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
    {
        private static ReadOnlySpan<byte> Begin => "BEGIN\r\n"u8;

        private bool _hasBegun;

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (_hasBegun)
            {
                return base.WriteAsync(buffer, cancellationToken);
            }

            _hasBegun = buffer.Span.SequenceEqual(Begin);
            return _hasBegun ? ValueTask.CompletedTask
                : base.WriteAsync(buffer.Span.StartsWith("AUTH "u8) ? (byte[])[.. buffer.Span, .. Begin] : buffer, cancellationToken);
        }
    }
}
