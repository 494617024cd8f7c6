using Quorate.Executor.Core.Units;
using Tmds.DBus.Protocol;
using static Quorate.Executor.Guard.Units.SystemdConnection;

namespace Quorate.Executor.Guard.Units;

/// <summary>
/// The requests of one action to systemd. Each throws <see cref="IOException"/> if it fails or the action's time is over.
/// </summary>
/// <remarks>Source: org.freedesktop.systemd1(5).</remarks>
internal sealed class SystemdClient(SystemdConnection connection, Verification.CheckContext context)
{
    public const string Replace = "replace";
    public const string IgnoreDependencies = "ignore-dependencies";

    /// <summary>The action on whose behalf the requests are made.</summary>
    public Verification.CheckContext Context => context;

    /// <summary>The path of a unit's object. Source: sd_bus_path_encode(3).</summary>
    public static string PathOf(string unit) => $"{ManagerPath}/unit/" + string.Concat(unit.Select((letter, index) =>
        char.IsAsciiLetter(letter) || (index > 0 && char.IsAsciiDigit(letter)) ? letter.ToString() : $"_{(int)letter:x2}"));

    /// <summary>The same with at most half of the time that is left.</summary>
    public SystemdClient Half(TimeSpan longest) => new(connection, context.Half(longest));

    /// <summary>Reads a unit, which systemd loads if necessary.</summary>
    public async Task<UnitState> ReadAsync(string name)
    {
        name = UnitName.Complete(name);
        try
        {
            UnitProperties properties = await ReadPropertiesAsync(name);
            UnitState unit = properties.ToState();
            bool hasProcesses = properties.HasMainProcess || (properties.HasGroup && await ListProcessesAsync(unit.Name) is [_, ..]);
            return unit with { HasProcesses = hasProcesses };
        }
        catch (SystemdException error) when (error.IsUnknownUnit)
        {
            return new(name) { LoadError = $"{name} is not the name of a unit; a template needs an instance after the @" };
        }
    }

    public async Task<UnitProperties> ReadPropertiesAsync(string unit) => new(await CallAsync(
        new(PathOf(unit), Properties, "GetAll", "s", (ref writer) => writer.WriteString("")),
        static (reply, _) => reply.GetBodyReader().ReadDictionaryOfStringToVariantValue()));

    /// <summary>Reads a property of the manager.</summary>
    public Task<VariantValue> GetAsync(string property) => CallAsync(
        Call("Get", Manager, property) with { Interface = Properties }, static (reply, _) => reply.GetBodyReader().ReadVariantValue());

    /// <summary>The names of the units that match a pattern and are not inactive.</summary>
    public Task<List<string>> ListRunningAsync(string pattern) => CallAsync(
        new(ManagerPath, Manager, "ListUnitsByPatterns", "asas", (ref writer) =>
        {
            writer.WriteArray((string[])["active", "activating", "deactivating", "reloading"]);
            writer.WriteArray((string[])[pattern]);
        }),
        static (reply, _) => ReadNames(reply));

    /// <summary>The ids of the processes in a unit's control group.</summary>
    public Task<List<int>> ListProcessesAsync(string unit) => UnlessUnknownAsync(
        CallAsync(Call("GetUnitProcesses", unit), static (reply, _) =>
        {
            List<int> ids = [];
            Reader body = reply.GetBodyReader();
            for (ArrayEnd end = body.ReadArrayStart(DBusType.Struct); body.HasNext(end);)
            {
                // The id stands between the group and the command line.
                body.ReadStringAsSpan();
                ids.Add((int)body.ReadUInt32());
                body.ReadStringAsSpan();
            }

            return ids;
        }),
        []);

    /// <summary>Queues a start. The inner task has the job's result.</summary>
    public Task<Task<string>> StartAsync(string unit) =>
        BoundAsync(limit => connection.QueueAsync(Call("StartUnit", unit, Replace), limit));

    /// <summary>Queues a stop. The inner task has the job's result.</summary>
    public Task<Task<string>> StopAsync(string unit, string mode = Replace) => UnlessUnknownAsync(
        BoundAsync(limit => connection.QueueAsync(Call("StopUnit", unit, mode), limit)), Task.FromResult("done"));

    /// <summary>Clears the failed state and the start limit, which would otherwise refuse the next start.</summary>
    public Task ResetAsync(string unit) => UnlessUnknownAsync(SendAsync(Call("ResetFailedUnit", unit)), true);

    /// <summary>Signals all processes of a unit, also of an inactive one.</summary>
    public Task KillAsync(string unit, int signal) => UnlessUnknownAsync(
        SendAsync(new(ManagerPath, Manager, "KillUnit", "ssi", (ref writer) =>
        {
            writer.WriteString(unit);
            writer.WriteString("all");
            writer.WriteInt32(signal);
        })),
        true);

    public Task ReloadAsync() => SendAsync(Call("Reload"));

    private static MethodCall Call(string member, params string[] arguments) =>
        new(ManagerPath, Manager, member, new string('s', arguments.Length), (ref writer) =>
        {
            foreach (string argument in arguments)
            {
                writer.WriteString(argument);
            }
        });

    private static List<string> ReadNames(Message reply)
    {
        List<string> names = [];
        Reader body = reply.GetBodyReader();
        for (ArrayEnd end = body.ReadArrayStart(DBusType.Struct); body.HasNext(end);)
        {
            // The name is followed by fields of the types sssssouso.
            names.Add(body.ReadString());
            _ = (body.ReadString(), body.ReadString(), body.ReadString(), body.ReadString(), body.ReadString());
            _ = (body.ReadObjectPath(), body.ReadUInt32(), body.ReadString(), body.ReadObjectPath());
        }

        return names;
    }

    private static async Task<T> UnlessUnknownAsync<T>(Task<T> request, T otherwise)
    {
        try
        {
            return await request;
        }
        catch (SystemdException error) when (error.IsUnknownUnit)
        {
            return otherwise;
        }
    }

    private Task<bool> SendAsync(MethodCall call) => CallAsync(call, static (_, _) => true);

    private Task<T> CallAsync<T>(MethodCall call, MessageValueReader<T> read) =>
        BoundAsync(limit => connection.CallAsync(call, read, limit));

    private async Task<T> BoundAsync<T>(Func<CancellationToken, Task<T>> request)
    {
        using CancellationTokenSource limit = context.CreateLimit(UnitTimeouts.Idle);
        try
        {
            limit.Token.ThrowIfCancellationRequested();
            return await request(limit.Token);
        }
        catch (OperationCanceledException)
        {
            throw new IOException("systemd did not respond in time");
        }
    }
}
