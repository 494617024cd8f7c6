using System.Collections.Concurrent;
using Tmds.DBus.Protocol;

namespace Quorate.Executor.Guard.Units;

/// <summary>The connection to systemd's private socket, which needs no D-Bus daemon and therefore also works during a shutdown.</summary>
/// <remarks>It is opened on demand, and again after systemd has executed itself anew. systemd sends all signals to this socket.</remarks>
internal sealed class SystemdConnection(string socket = "/run/systemd/private")
{
    public const string ManagerPath = "/org/freedesktop/systemd1";
    public const string Manager = "org.freedesktop.systemd1.Manager";
    public const string Properties = "org.freedesktop.DBus.Properties";

    private const int AttemptsMax = 40;

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<string, TaskCompletionSource<string>> _jobs = new();
    private Task<DBusConnection>? _connecting;

    public delegate void WriteArguments(ref MessageWriter writer);

    /// <summary>Properties of the object with this path have changed. Handlers must not block.</summary>
    public event Action<string, Dictionary<string, VariantValue>>? PropertiesChanged;

    /// <summary>systemd has read its unit files again, or they have changed.</summary>
    public event Action? Reloaded;

    /// <summary>The connection has ended, so signals may be missed.</summary>
    public event Action? Lost;

    /// <summary>True if systemd manages this machine. Source: sd_booted(3).</summary>
    public static bool IsBooted => Directory.Exists("/run/systemd/system");

    /// <summary>Calls a method. It must be safe to repeat, because it is sent again if the connection ends first.</summary>
    /// <exception cref="SystemdException">systemd returned an error.</exception>
    /// <exception cref="IOException">systemd cannot be reached.</exception>
    public async Task<T> CallAsync<T>(MethodCall call, MessageValueReader<T> read, CancellationToken cancellation)
    {
        for (int attempt = 1; ; attempt++)
        {
            Task<DBusConnection> connecting = Connect();
            try
            {
                DBusConnection connection = await connecting.WaitAsync(cancellation);
                return await connection.CallMethodAsync(call.ToMessage(connection), read).WaitAsync(cancellation);
            }
            catch (DBusErrorReplyException error)
            {
                throw new SystemdException(error.ErrorName, error.ErrorMessage);
            }
            catch (DBusExceptionBase failure)
            {
                Forget(connecting);
                if (attempt == AttemptsMax || !IsBooted)
                {
                    throw new IOException($"cannot reach systemd at {socket}: {failure.GetBaseException().Message}", failure);
                }
            }

            await Task.Delay(RetryPause, cancellation);
        }
    }

    /// <summary>
    /// Calls a method that queues a job. The inner task has the job's result, or an empty one if the connection ends first.
    /// </summary>
    /// <remarks>The reply is read before any later signal, so the end of the job cannot be missed.</remarks>
    public Task<Task<string>> QueueAsync(MethodCall call, CancellationToken cancellation) => CallAsync(
        call,
        (reply, _) => _jobs.GetOrAdd(
            reply.GetBodyReader().ReadObjectPathAsString(), _ => new(TaskCreationOptions.RunContinuationsAsynchronously)).Task,
        cancellation);

    private Task<DBusConnection> Connect()
    {
        lock (_gate)
        {
            return _connecting ??= Task.Run(OpenAsync);
        }
    }

    private void Forget(Task<DBusConnection> connecting)
    {
        lock (_gate)
        {
            _connecting = _connecting == connecting ? null : _connecting;
        }
    }

    private async Task<DBusConnection> OpenAsync()
    {
        DBusConnection connection = new(new SystemdSocket(socket));
        await connection.ConnectAsync();
        await connection.AddMatchAsync(
            new MatchRule { Type = MessageType.Signal }, (signal, _) => Dispatch(signal),
            (Notification<bool> notification) =>
            {
                if (notification.IsCompletion)
                {
                    OnLost();
                }
            },
            emitOnCapturedContext: false, ObserverFlags.EmitOnConnectionClosed | ObserverFlags.NoSubscribe);
        return connection;
    }

    private bool Dispatch(Message signal)
    {
        Reader body = signal.GetBodyReader();
        switch (signal.MemberAsString)
        {
            case "PropertiesChanged" when signal.PathAsString is { } path:
                body.ReadString();
                PropertiesChanged?.Invoke(path, body.ReadDictionaryOfStringToVariantValue());
                break;
            case "JobRemoved":
                body.ReadUInt32();
                string job = body.ReadObjectPathAsString();
                body.ReadString();
                EndJob(job, body.ReadString());
                break;
            case "Reloading" when !body.ReadBool():
            case "UnitFilesChanged":
                Reloaded?.Invoke();
                break;
            default:
                break;
        }

        return true;
    }

    private void EndJob(string job, string result)
    {
        if (_jobs.TryRemove(job, out TaskCompletionSource<string>? waiting))
        {
            waiting.TrySetResult(result);
        }
    }

    private void OnLost()
    {
        foreach (string job in _jobs.Keys)
        {
            EndJob(job, "");
        }

        Lost?.Invoke();
    }

    /// <summary>A method with its arguments.</summary>
    internal sealed record MethodCall(string Path, string Interface, string Member, string Signature = "", WriteArguments? Arguments = null)
    {
        public MessageBuffer ToMessage(DBusConnection connection)
        {
            MessageWriter writer = connection.GetMessageWriter();
            try
            {
                writer.WriteMethodCallHeader("org.freedesktop.systemd1", Path, Interface, Member, Signature is "" ? null : Signature);
                Arguments?.Invoke(ref writer);
                return writer.CreateMessage();
            }
            finally
            {
                writer.Dispose();
            }
        }
    }
}
