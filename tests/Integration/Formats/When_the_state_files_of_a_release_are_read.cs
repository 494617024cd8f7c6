using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Contracts;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Core.Operations;
using Quorate.Executor.Guard.Journal;
using Quorate.Executor.Service.Configuration;
using Quorate.Executor.Service.Operations;
using Quorate.Executor.Service.Sessions;
using Quorate.Quorum.Service.Failsafe;
using Quorate.Quorum.Service.Position;
using Quorate.Rmtab.Core.Succession;
using Quorate.Rmtab.Core.Tables;
using Quorate.Rmtab.Service;
using Quorate.Rmtab.Service.Keeping;
using Quorate.Rmtab.Service.MountPoints;

namespace Quorate.Tests.Integration.Formats;

/// <summary>The files were copied while services ran. A record is read whole if writing it again loses no value.</summary>
public sealed class When_the_state_files_of_a_release_are_read
{
    private const string ReleaseWithoutFailsafe = "0.1.0";
    private const string Owner = "n2";
    private const string OwnerState = $"nodes/{Owner}/state";
    private const string Exported = "/tmp/quorate-fixture/lab/exported";

    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    public static TheoryData<string> Releases => [.. ReleaseFixture.Releases];

    public static TheoryData<string> ReleasesWithClones => [.. ReleaseFixture.Releases.Except(["0.1.0", "0.2.0"])];

    [Fact]
    public void Every_release_has_a_fixture()
    {
        ProcessStartInfo script = new($"{ReleaseFixture.RepositoryRoot}/scripts/build-release", "--list") { RedirectStandardOutput = true };

        using Process list = Process.Start(script)!; // Null only with UseShellExecute.

        Assert.Equal(list.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(), ReleaseFixture.Releases);
    }

    [Theory, MemberData(nameof(Releases))]
    public void The_guard_knows_its_incarnations_and_how_to_stop_each_running_service(string release)
    {
        using ReleaseFixture fixture = new(release);
        using StateDirectory state = StateDirectory.Take(fixture.PathOf(OwnerState));
        using StateDirectory restarted = StateDirectory.Take(fixture.PathOf("nodes/n3/state"));

        JournalEntry[] journal = [.. state.ReadJournal()];

        AssertWhole(
            $"{state.Location}/journal", file => file["service"],
            journal.Select(entry => JsonSerializer.SerializeToNode(entry, GuardJson.Default.JournalEntry)));
        JournalEntry[] running = [.. journal.Where(entry => !entry.IsStopProven)];
        Assert.Equal(ServicesOfOwner(fixture), running.Select(entry => entry.Service.Value).Order());
        Assert.All(running, entry => Assert.True(entry is { Tree: not null, Stop.IsEmpty: false, Monitor.IsEmpty: false }));
        Assert.Equal(fixture.IncarnationOf(Owner), state.ReadIncarnation()?.Current.Value);
        Assert.Equal(File.ReadAllText($"{state.Location}/guard.id"), state.ReadOrMintId());
        Assert.True(StopPromise.IsOfEarlierLife(File.ReadAllText($"{state.Location}/stop-deadline"), "a later boot"));
        Assert.Single(restarted.ReadIncarnation()?.Ended ?? []);
    }

    [Theory, MemberData(nameof(Releases))]
    public void The_executor_knows_its_operations_their_configurations_and_its_failsafe_replicas(string release)
    {
        using ReleaseFixture fixture = new(release);
        string directory = fixture.PathOf(OwnerState);
        Incarnation incarnation = new(fixture.IncarnationOf(Owner));
        ExecutorDisk disk = new(directory, NullLogger.Instance);
        ConfigurationCache configurations = new(directory, NullLogger.Instance);

        OperationStore operations = new(disk.OpenOperations(incarnation), NullLogger.Instance);
        operations.Close();

        AssertWhole(
            $"{directory}/operations/{incarnation.Value}", file => file["order"]?["service"],
            operations.All.Select(taken => JsonSerializer.SerializeToNode(taken, JsonSerializerOptions.Web)));
        Assert.All(ServicesOfOwner(fixture), service =>
        {
            TakenOperation? taken = operations.Find(new(service));
            Assert.NotNull(taken?.Answer);
            string digest = taken.Order.ConfigurationDigest;
            Assert.Equal(digest, configurations.Find(digest)?.Configuration?.Digest);
        });
        Assert.Equal(release != ReleaseWithoutFailsafe, disk.OpenFailsafe(incarnation).Read() is { IsConfirmed: true });
    }

    [Theory, MemberData(nameof(ReleasesWithClones))]
    public void The_tools_of_a_clone_agent_know_the_node_attributes(string release)
    {
        using ReleaseFixture fixture = new(release);
        string text = File.ReadAllText(fixture.PathOf($"{OwnerState}/clones/attributes.json"));

        LocalAttributes? attributes = LocalAttributes.Parse(text);

        JsonAssert.Keeps(JsonNode.Parse(text), JsonNode.Parse(attributes?.Format() ?? "null"), "attributes.json");
    }

    [Theory, MemberData(nameof(Releases))]
    public void A_quorum_replica_knows_the_database_position_and_the_leases_that_it_may_extend(string release)
    {
        using ReleaseFixture fixture = new(release);
        string directory = fixture.PathOf("state/quorum1");
        using FailsafeFiles failsafe = new(directory, "quorum1");

        JsonNode? position = JsonSerializer.SerializeToNode(new PositionFile(directory).Read().ToPoint(), JsonSerializerOptions.Web);
        string id = failsafe.ReadId() ?? "";

        JsonAssert.Keeps(JsonNode.Parse(File.ReadAllText($"{directory}/arbiter.json")), position, "arbiter.json");
        Assert.Equal(
            release == ReleaseWithoutFailsafe ? [] : Nodes.Select(fixture.IncarnationOf),
            failsafe.ReadLeases().Where(lease => lease.IsOpen && lease.Replicas.Ids.Contains(id))
                .OrderBy(lease => lease.Node).Select(lease => lease.Incarnation.Value));
    }

    [Theory, MemberData(nameof(Releases))]
    public void The_rmtab_service_knows_the_NFS_client_and_that_the_former_owner_has_an_older_table(string release)
    {
        using ReleaseFixture fixture = new(release);
        using MountedDirectory disk = MountedDirectory.Open(fixture.PathOf("disk"));
        RmtabSettings former = new()
        {
            Node = new("n1"), StateDirectory = fixture.PathOf("nodes/n1/state"), TableFile = "", PollInterval = TimeSpan.FromSeconds(1),
        };

        ParsedTable copy = new TravellingCopy(disk).Read(isStamped: true, out TableStamp? stamp);
        TableStamp? left = new LeftBehind(former, NullLogger<LeftBehind>.Instance).Find(new("service:share"), Exported);

        Assert.Empty(copy.BadLines);
        Assert.Equal((Exported, 1u), Assert.Single(copy.Table.Counts.Select(client => (client.Key.Path, client.Value))));
        Assert.True(left?.Epoch < stamp?.Epoch, $"the former owner has {left}, and the file system {stamp}");
    }

    private static IEnumerable<string> ServicesOfOwner(ReleaseFixture fixture) => fixture.ReportedList("services")
        .Where(service => $"{service["owner"]}" == Owner).Select(service => $"{service["name"]}").Order();

    private static void AssertWhole(string directory, Func<JsonNode, JsonNode?> serviceOf, IEnumerable<JsonNode?> read)
    {
        IEnumerable<JsonNode?> files = Directory.GetFiles(directory).Select(file => JsonNode.Parse(File.ReadAllText(file)));
        JsonAssert.Keeps(Sorted(files), Sorted(read), directory);

        JsonArray Sorted(IEnumerable<JsonNode?> all) => new([.. all.OfType<JsonNode>().OrderBy(each => $"{serviceOf(each)}")]);
    }
}
