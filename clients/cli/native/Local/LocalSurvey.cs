using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Quorate.Cli.Api;
using Quorate.Cli.Fence;
using Quorate.Contracts.V1;
using Quorate.Hosting.Access;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Returning;
using Quorate.Scheduler.Core.Redundancy;

namespace Quorate.Cli.Local;

/// <summary>Collects a <see cref="LocalView"/> from files, systemd and connection attempts. It needs none of Quorate's daemons.</summary>
internal static class LocalSurvey
{
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan ReportAgeMax = TimeSpan.FromSeconds(30);
    private static readonly string[] Units =
        ["check", "etcd", "postgresql", "rabbitmq", "amqp", "pair", "repair", "quorum", "scheduler", "node"];

    /// <summary>Null unless commands go to this machine's cluster, and the user may read its files.</summary>
    public static async Task<LocalView?> ReadAsync(CancellationToken cancellation)
    {
        if (!InstalledCluster.IsSelected() || ReadExclusion() is not null
            || Read(MachinePaths.StateFile, MachineJson.Default.MachineState) is not { } machine
            || Read(MachinePaths.RecordFile, MachineJson.Default.ClusterRecord) is not { } cluster)
        {
            return null;
        }

        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(TimeMax);
        Task<(string, Reach)[]> servers =
        Task.WhenAll(cluster.KnownServers().Select(server => ProbeAsync(server, Ports.Scheduler, limit.Token)));
        Task<(string, Reach)>? witness = cluster.Witness is null ? null : ProbeAsync(cluster.Witness, Ports.Quorum, limit.Token);
        Task<BlockedConnection[]> blocked = ConnectionCheck.RunAsync(ConnectionCheck.ListFile, cancellation);
        string units = await ShowUnitsAsync(limit.Token);

        // This machine runs, even if its own address is down.
        (string, Reach) Correct((string Name, Reach Reach) seen) =>
            seen == (machine.Node, Reach.Silent) ? (seen.Name, Reach.Refuses) : seen;
        LocalView view = new(machine.Node, [.. (await servers).Select(Correct)])
        {
            Witness = witness is null ? null : Correct(await witness),
            UsesExistingDatabase = cluster.UsesExistingDatabase,
            Units = ParseUnits(units),
            Problems = DateTime.UtcNow - File.GetLastWriteTimeUtc(MachinePaths.ReportFile) < ReportAgeMax
                ? Read(MachinePaths.ReportFile, LocalJson.Default.ServerReport)?.Problems : null,
            Blocked = (await servers).Any(server => server.Item2 == Reach.Listens) ? await blocked : [],
            PairNotice = ReadPair()?.Notice,
        };
        cancellation.ThrowIfCancellationRequested();
        return view;
    }

    public static Exclusion? ReadExclusion() => Read(Exclusion.File, MachineJson.Default.Exclusion);

    /// <summary>Null unless quorate-pair runs on this machine.</summary>
    public static PairStatus? ReadPair() =>
        Read(PairStatus.Path, MachineJson.Default.PairStatus) is { } status
        && DateTime.UtcNow - File.GetLastWriteTimeUtc(PairStatus.Path) < PairStatus.AgeMax ? status : null;

    /// <summary>Reads the output of <c>systemctl show</c>, and omits the units that this machine does not use.</summary>
    public static (string Name, string State)[] ParseUnits(string text) =>
    [
        .. from block in text.Split("\n\n", StringSplitOptions.RemoveEmptyEntries)
           let unit = block.Split('\n').Select(line => line.Split('=', 2)).ToLookup(pair => pair[0], pair => pair[^1])
           where unit["UnitFileState"].Contains("enabled") || !unit["ActiveState"].Contains("inactive")
           select (Path.GetFileNameWithoutExtension(string.Concat(unit["Id"])), string.Concat(unit["ActiveState"])),
    ];

    /// <summary>A machine that has not responded when the token is cancelled is silent.</summary>
    private static async Task<(string, Reach)> ProbeAsync(string host, int port, CancellationToken limit)
    {
        try
        {
            using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
            // A name lookup does not end when it is cancelled.
            await socket.ConnectAsync(host, port, limit).AsTask().WaitAsync(limit);
            return (host, Reach.Listens);
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            return (host, failure is SocketException { SocketErrorCode: SocketError.ConnectionRefused } ? Reach.Refuses : Reach.Silent);
        }
    }

    private static async Task<string> ShowUnitsAsync(CancellationToken limit)
    {
        string[] arguments = ["show", "--property=Id,ActiveState,UnitFileState", .. Units.Select(unit => $"quorate-{unit}.service")];
        using Process process = new() { StartInfo = new("systemctl", arguments) { RedirectStandardOutput = true } };
        try
        {
            process.Start();
            return await process.StandardOutput.ReadToEndAsync(limit);
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            return "";
        }
        catch (Win32Exception)
        {
            return "";
        }
    }

    private static T? Read<T>(string path, JsonTypeInfo<T> shape) where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllText(path), shape);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ServerReport))]
internal sealed partial class LocalJson : JsonSerializerContext;
