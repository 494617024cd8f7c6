using Quorate.Hosting.Timing;
using Quorate.Machine.Core.Repair;
using Quorate.Quorum.Drivers;

namespace Quorate.Machine.Service.Host;

/// <summary>This machine as one piece of work uses it. Every wait ends with <paramref name="Cancellation"/>.</summary>
internal sealed record LocalMachine(IHost Host, CancellationToken Cancellation)
{
    /// <summary>Appended to a connection string that is used every few seconds.</summary>
    public const string Pooled = ";Pooling=true;No Reset On Close=true;Max Auto Prepare=8";

    private const string DatabaseDefaults = "Pooling=false;Timeout=4;Command Timeout=4;Cancellation Timeout=-1;";

    /// <summary>Never ends, unless <see cref="FollowAlarmAsync"/> runs.</summary>
    public Alarm Alarm => field ??= new(Host.Time);

    public MachineStore Store => new(this);

    public Units Units => new(this);

    public ServerPeers Peers => new(this);

    public MachineState State => Store.FindState() ?? throw NotSetUp();

    public ClusterRecord Cluster => Store.FindCluster() ?? throw NotSetUp();

    public string Node => field ??= State.Node;

    /// <summary>Authenticates this machine. A rotation replaces the one that it chose.</summary>
    public string Secret => Store.FindCluster()?.Find(State.Node)?.Secret ?? State.Secret;

    public MachineLayout Layout => new(Cluster, Node);

    public bool IsContainerHost => Host.Exists("/usr/lib/quorate/host");

    /// <summary>What to move or delete to clear a directory that is a mount point on a container host.</summary>
    public string[] RemovablePartsOf(string directory) => IsContainerHost ? Directory.GetFileSystemEntries(directory) : [directory];

    public TermStanding Standing => new(Cluster, State, Host.Exists(TermStanding.ConfirmedFile));

    /// <summary>The file with the newest configuration that the cluster has sent to this node; before that, its own.</summary>
    public string ConfigurationFile =>
        (Directory.Exists(MachinePaths.ConfigurationCopies) ? Directory.GetFiles(MachinePaths.ConfigurationCopies, "*.conf") : [])
            .MaxBy(Host.WrittenAt) ?? MachinePaths.ClusterConf;

    /// <summary>The lease time of <see cref="ConfigurationFile"/>.</summary>
    public TimeSpan Lease => MachineFiles.Lease(path => Host.Read(path == MachinePaths.ClusterConf ? ConfigurationFile : path));

    /// <summary>Follows the alarm of this machine's quorum replica until cancelled.</summary>
    public Task FollowAlarmAsync() => AlarmFollower.RunAsync(Alarm, new($"http://127.0.0.1:{Ports.QuorumLocal}"), Cancellation);

    /// <summary>For work that must be completed.</summary>
    public LocalMachine Uncancelled() => new(Host, CancellationToken.None);

    public Moment Mark() => new(Host.Time, Host.Time.GetTimestamp());

    public Task DelayAsync(TimeSpan time) => Task.Delay(time, Host.Time, Cancellation);

    /// <exception cref="TimeoutException">The work was cancelled for taking too long.</exception>
    public Task<T> WithinAsync<T>(TimeSpan timeMax, Func<CancellationToken, Task<T>> work) =>
        TimeLimit.RunAsync(timeMax, Host.Time, work, Cancellation);

    public Task<object?[][]> QueryAsync(string connection, string statement, params (string Name, object Value)[] values) =>
        Host.QueryAsync(DatabaseDefaults + connection, statement, values, Cancellation);

    /// <inheritdoc cref="SystemProgram.RunAsync"/>
    public Task<string> RunAsync(string[] command, TimeSpan? timeMax = null) => Host.RunAsync(command, timeMax, null, Cancellation);

    /// <summary>Returns the standard output, or null if the program failed or timed out.</summary>
    public Task<string?> TryRunAsync(string[] command, TimeSpan? timeMax = null) => RunAsync(command, timeMax).OrNullAsync();

    private static SetupException NotSetUp() => new("this machine was not set up by quorate init or quorate join");
}

/// <summary>A reading of the monotonic clock.</summary>
internal readonly record struct Moment(TimeProvider Time, long Timestamp)
{
    public TimeSpan Elapsed => Time.GetElapsedTime(Timestamp);
}
