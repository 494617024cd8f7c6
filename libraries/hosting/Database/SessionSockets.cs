using System.Net.Sockets;
using System.Reflection;
using Npgsql;

namespace Quorate.Hosting.Database;

/// <summary>The sockets of sessions on one server, so that they can be closed while statements wait on them.</summary>
/// <remarks>
/// Npgsql ends a statement only after it has tried to send a cancel request, which takes two connection timeouts when the server is gone.
/// It has no public access to a socket; <c>When_PostgreSQL_is_replicated</c> fails if a release renames these members.
/// </remarks>
internal sealed class SessionSockets
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly PropertyInfo? Connector = typeof(NpgsqlConnection).GetProperty("Connector", Hidden);
    private static readonly FieldInfo? ConnectorSocket = Connector?.PropertyType.GetField("_socket", Hidden);

    private readonly Lock _lock = new();
    private readonly List<Socket> _sockets = [];

    /// <summary>Also identifies the session, which outlives a pooled connection.</summary>
    public static Socket Of(NpgsqlConnection connection) => ConnectorSocket?.GetValue(Connector?.GetValue(connection)) as Socket
        ?? throw new NotSupportedException("this release of Npgsql does not give access to a session's socket");

    public void Add(NpgsqlConnection connection)
    {
        Socket socket = Of(connection);
        lock (_lock)
        {
            _sockets.RemoveAll(static known => known.SafeHandle.IsClosed);
            _sockets.Add(socket);
        }
    }

    /// <summary>Fails every statement in progress. The outcome of a commit among them is unknown (rule S14).</summary>
    public void Close()
    {
        Socket[] open;
        lock (_lock)
        {
            open = [.. _sockets];
            _sockets.Clear();
        }
        foreach (Socket socket in open)
        {
            try
            {
                socket.Shutdown(SocketShutdown.Both);
            }
            catch (Exception failure) when (failure is SocketException or ObjectDisposedException)
            {
                // The session has already ended.
            }
        }
    }
}
