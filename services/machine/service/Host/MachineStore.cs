using System.Text.Json;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Returning;

namespace Quorate.Machine.Service.Host;

/// <summary>Reads and writes this machine's setup files. Every write is atomic and durable.</summary>
internal sealed class MachineStore(LocalMachine machine)
{
    private const int LockAttemptsMax = 50;

    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(100);

    public MachineState? FindState() => Read<MachineState>(MachinePaths.StateFile);

    public ClusterRecord? FindCluster() => Read<ClusterRecord>(MachinePaths.RecordFile);

    public Exclusion? FindExclusion() => Read<Exclusion>(Exclusion.File);

    public void RequireNoExclusion()
    {
        if (FindExclusion() is { } exclusion)
        {
            throw new SetupException($"{exclusion}");
        }
    }

    /// <summary>Null unless quorate-pair runs.</summary>
    public PairStatus? FindPair() =>
        machine.Host.Time.GetUtcNow() - machine.Host.WrittenAt(PairStatus.Path) < PairStatus.AgeMax
            ? Read<PairStatus>(PairStatus.Path) : null;

    /// <summary>The server to which quorate-amqp leads. Empty if there is none yet, and null unless that service runs.</summary>
    public string? FindActiveBroker() =>
        machine.Host.Time.GetUtcNow() - machine.Host.WrittenAt(MachinePaths.ActiveBrokerFile) < PairStatus.AgeMax
            ? machine.Host.Read(MachinePaths.ActiveBrokerFile) : null;

    /// <summary>True if this server's broker is known not to be the active one.</summary>
    public bool IsBrokerStandby() =>
        FindPair() is { IsBrokerActive: false } || (FindActiveBroker() is [_, ..] active && active != machine.Node);

    public MachineState NewState(string node, string secret) =>
        new(node, secret) { HadClusterConf = FindState()?.HadClusterConf ?? machine.Host.Exists(MachinePaths.ClusterConf) };

    public void Save(MachineState state) => Write(new(MachinePaths.StateFile, MachineJson.Write(state), "root"));

    /// <summary>Takes a lock that ends with the result or with the process.</summary>
    public async Task<IDisposable> LockAsync(string name)
    {
        for (int attempt = 0; attempt < LockAttemptsMax; attempt++, await machine.DelayAsync(LockPause))
        {
            if (machine.Host.TryLock(name) is { } held)
            {
                return held;
            }
        }

        throw new SetupException($"another setup command is running on {Environment.MachineName}; try again") { IsTransient = true };
    }

    /// <summary>True while a process holds the lock of <see cref="LockAsync"/>.</summary>
    public bool IsLocked(string name)
    {
        using IDisposable? held = machine.Host.TryLock(name, isShared: true);
        return held is null;
    }

    /// <summary>True while a command on another server may be adapting the servers, which must happen in its order.</summary>
    public bool IsLayoutChanging() => machine.Cluster.IsServer(machine.Node) && machine.State.Layout != machine.Layout.Key
        && (machine.Host.Time.GetUtcNow() - machine.Host.WrittenAt(MachinePaths.RecordFile)).Duration() < TimeSpan.FromMinutes(10);

    /// <summary>Stores the record that <paramref name="update"/> returns, and regenerates the files, all under one lock.</summary>
    public async Task<ClusterRecord> UpdateAsync(Func<Task<ClusterRecord>> update)
    {
        using IDisposable held = await LockAsync("record");
        ClusterRecord cluster = await update();
        MachineState state = machine.State;
        Write(new(MachinePaths.RecordFile, MachineJson.Write(cluster), "root"));
        MachineLayout layout = new(cluster, state.Node);
        foreach (string file in layout.CertificateFiles.Where(file => !Certificates.IsWhole(machine.Host.Read(file))
            || !layout.AliasesOf(file).All(name => Certificates.HasName(machine.Host.Read(file), name))))
        {
            Write(await RenewAsync(layout, file));
        }

        machine.Host.Delete(MachineFiles.Withdrawn(cluster, state.Node));
        GeneratedFile[] ofHost = MachineLayout.When(
            machine.IsContainerHost && layout.Role.IsWitness, new GeneratedFile(HostCompose.WitnessDropIn, $"{MachineFiles.Notice}\n"));
        await WriteAsync([.. LimitedAuthority.FilesOf(layout), .. MachineFiles.Of(cluster, state, machine.Host.Read), .. ofHost]);
        await (cluster.OnlyVotes(state.Node) ? WitnessUpgrade.CompleteAsync(machine) : Task.CompletedTask);
        return cluster;
    }

    /// <summary>A new certificate for one of the layout's files.</summary>
    public async Task<GeneratedFile> RenewAsync(MachineLayout layout, string file, bool keepsKey = true) =>
        new(file, await IssueAsync(layout, file, keepsKey ? machine.Host.Read(file) : ""), "root");

    /// <summary>A certificate with its key. The witness lacks the authority's key, and so asks a server.</summary>
    public async Task<string> IssueAsync(MachineLayout layout, string file, string previous) => layout.Cluster.Secrets is not null
        ? Certificates.Issue(layout.Cluster, layout.Node, machine.Host.Time.GetUtcNow(), previous, layout.AliasesOf(file))
        : (await machine.Peers.SendToAnyAsync(SetupRequest.Issue, ask => ask with { CertificateFile = file, Certificate = previous })).Text
            ?? throw new SetupException("the server issued no certificate");

    public Task RegenerateAsync() => UpdateAsync(() => Task.FromResult(machine.Cluster));

    /// <summary>Writes cluster.conf. A different existing file is kept beside it.</summary>
    public async Task WriteClusterConfAsync(string text)
    {
        if (machine.Host.Exists(MachinePaths.ClusterConf) && machine.Host.Read(MachinePaths.ClusterConf) != text)
        {
            string backup = $"{MachinePaths.ClusterConf}.{DateTime.UtcNow:yyyyMMddHHmmssfff}";
            File.Copy(MachinePaths.ClusterConf, backup);
            machine.Host.Log(LogEvent.Progress, $"  kept the previous file as {backup}");
        }

        Write(new(MachinePaths.ClusterConf, text, "root"));
        await machine.RunAsync(["chown", "root:quorate", MachinePaths.ClusterConf]);
        File.SetUnixFileMode(MachinePaths.ClusterConf, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead);
    }

    public async Task WriteAsync(IReadOnlyList<GeneratedFile> files)
    {
        GeneratedFile[] changed = [.. files.Where(IsChanged)];
        Array.ForEach(changed, machine.Host.Write);
        foreach (IGrouping<string?, GeneratedFile> owned in files.Where(file => file.Owner is not null).GroupBy(file => file.Owner))
        {
            await machine.RunAsync(["chown", $"{owned.Key}:", .. owned.Select(file => file.Path)]);
        }

        await (changed.Any(file => file.Path.StartsWith("/etc/systemd/", StringComparison.Ordinal))
            ? machine.Units.ReadFilesAsync() : Task.CompletedTask);
    }

    /// <summary>Null if the file is missing.</summary>
    public T? Read<T>(string path) where T : class
    {
        try
        {
            return machine.Host.Exists(path) ? machine.Host.Parse<T>(path) : null;
        }
        catch (JsonException failure)
        {
            throw new SetupException($"{path} is damaged at line {failure.LineNumber + 1}; restore it from a backup");
        }
    }

    private void Write(GeneratedFile file)
    {
        if (IsChanged(file))
        {
            machine.Host.Write(file);
        }
    }

    private bool IsChanged(GeneratedFile file) => machine.Host.Read(file.Path) != file.Text;
}
