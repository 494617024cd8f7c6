using System.Collections.Immutable;
using Quorate.Hosting.Access;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Returning;
using Quorate.Quorum.Core.Peers;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_a_machine_returns
{
    private static readonly DateTimeOffset Noon = new(2026, 6, 1, 12, 0, 0, TimeSpan.Zero);

    private static readonly ClusterRecord Three = new ClusterRecord
    {
        Name = "test", Authority = "", RmtabPassword = "old", Servers = ["a", "b", "c"], ServersWanted = 3,
        Secrets = new("", "seed", null, null),
    }.Admit("a", "a", null).Admit("b", "b", "a").Admit("c", "c", "a");

    private static readonly ClusterRecord Restored = RestoredRecord.Of(Three, "a", "random", Noon);

    [Theory]
    [InlineData(true, false, "a")]
    [InlineData(false, false, "b")]
    [InlineData(true, true, "b")]
    [InlineData(false, true, "b")]
    public void Exactly_one_of_two_foundings_gives_way(bool doesOldRun, bool hasNewTwoServers, string excluded)
    {
        MachineFacts restored = new("a") { Founding = Restored.Founding, HasServed = true, IsEstablished = hasNewTwoServers };
        MachineFacts old = new("b") { HasServed = doesOldRun, IsEstablished = true, HasNamesake = true };

        Belonging[] views = [new(Restored, restored, [old]), new(Three, old, [restored])];

        Assert.Equal([excluded], views.Where(view => view.Decide() is not null).Select(view => view.Own.Node));
    }

    [Fact]
    public void A_cluster_that_works_does_not_give_way_to_a_rehearsed_restore()
    {
        MachineFacts restored = new("a") { Founding = Restored.Founding, HasServed = true, IsEstablished = true, HasNamesake = true };
        MachineFacts old = new("b") { HasServed = true, IsEstablished = true, KnowsSender = true };

        Assert.Null(KindOf(old, restored, old with { Node = "c" }));
        Assert.Equal(Exclusion.OtherFounding, new Belonging(Restored, restored, [old, old with { Node = "c" }]).Decide()?.Kind);
    }

    [Fact]
    public void A_server_that_reboots_stays_with_its_running_cluster() =>
        Assert.Null(KindOf(new("b"), new("a") { Founding = 1, HasServed = true }, new("c") { KnowsSender = true, HasServed = true }));

    [Fact]
    public void A_machine_that_stays_out_excludes_no_other() =>
        Assert.Null(KindOf(new("b"), new MachineFacts("a") { Founding = 1, Exclusion = new("", "", "") }));

    [Theory]
    [InlineData("other", Exclusion.Copy)]
    [InlineData("own", null)]
    [InlineData(null, null)]
    public void It_is_a_copy_if_another_boot_has_its_name(string? reached, string? kind) =>
        Assert.Equal(kind, KindOf(new("b") { Boot = "own" }, new MachineFacts("a") { KnowsSender = true, NamesakeBoot = reached }));

    [Theory]
    [InlineData(6, Exclusion.Removed)]
    [InlineData(4, null)]
    public void Only_a_newer_record_removes_it(long revision, string? kind) =>
        Assert.Equal(kind, KindOf(new("b") { Revision = 5 }, new MachineFacts("a") { Revision = revision }));

    [Theory]
    [InlineData("a c", false, true)]
    [InlineData("a", false, false)]
    [InlineData("a c", true, false)]
    public void Unverified_certificates_stop_no_working_server(string foreign, bool hasServed, bool staysOut) => Assert.Equal(
        staysOut, new Belonging(Three, new("b") { HasServed = hasServed }, []) { Foreign = foreign.Split(' ') }.Decide() is not null);

    [Theory]
    [InlineData(1, 101, -1, Exclusion.Diverged)]
    [InlineData(1, 100, -1, null)]
    [InlineData(1, 101, 1, null)]
    [InlineData(2, 101, -1, null)]
    public void It_keeps_commits_without_which_the_primary_has_continued(int era, long sequence, int minutes, string? kind) => Assert.Equal(
        kind,
        KindOf(
            new("b") { Acknowledged = new(era, sequence), AcknowledgedAt = Noon.AddMinutes(minutes) },
            new MachineFacts("a") { KnowsSender = true, Resumptions = [new("b", new(1, 100), Noon)] }));

    [Theory]
    [InlineData(true, true, null)]
    [InlineData(false, true, null)]
    [InlineData(true, false, Exclusion.Diverged)]
    [InlineData(false, false, Exclusion.Diverged)]
    public void A_forced_start_after_the_divergence_is_not_undone_when_the_other_server_returns(bool isPair, bool isLater, string? kind)
    {
        long term = PairTerm.Forced(1, isFirst: true, Noon);
        int forcedEra = PairTerm.EraOf(term), era = isLater ? 1 : forcedEra;
        MachineFacts atBoot = new("b") { Acknowledged = new(era, 101), AcknowledgedAt = Noon.AddMinutes(-1) };
        MachineFacts other = new("a") { KnowsSender = true, Resumptions = [new("b", new(era, 100), Noon)] };
        ClusterRecord cluster = isPair ? Three : Three with { ForcedStart = new(forcedEra, "b", ["a", "c"]) };

        Belonging found = new(cluster, atBoot with { HasServed = true }, [other]) { AtBoot = atBoot, TermInPair = isPair ? term : 0 };

        Assert.Equal(kind, found.Decide()?.Kind);
    }

    [Theory]
    [InlineData(10, null, null, "", "a")]
    [InlineData(5, 10, null, "b", "b")]
    [InlineData(5, 10, null, "c", null)]
    [InlineData(5, 9, null, "b", null)]
    [InlineData(5, 10, 12, "", "c")]
    [InlineData(5, 7, 6, "", "b")]
    [InlineData(5, 5, 0, "", "a")]
    public void The_newest_database_becomes_the_primary(int own, int? second, int? third, string synchronous, string? newest)
    {
        static CommitPosition? At(int? sequence) => sequence is { } known ? new(1, known) : null;
        PatroniKeys keys = new(ImmutableSortedDictionary<string, StoredKey>.Empty
            .Add(PatroniKeys.SyncKey, new($$"""{"leader":"a","sync_standby":"{{synchronous}}"}""", 1)));
        Dictionary<string, CommitPosition?> copies = new() { ["b"] = At(second), ["a"] = At(own), ["c"] = At(third) };

        Assert.Equal(newest, new CopyComparison("a", keys, new(1, 10), copies).Newest);
    }

    [Fact]
    public void A_restore_keeps_only_the_credentials_of_clients()
    {
        static string[] Credentials(ClusterRecord cluster) =>
        [
            cluster.Get("a").OperatorToken(), cluster.Get("a").NodeToken(), cluster.RequireSecrets().Identity("etcd cluster id"),
            .. DatabaseAccess.Users.Select(user => DatabaseAccess.Password(cluster, user)),
            .. Enum.GetValues<BusParty>().Select(party => BrokerAccounts.Password(cluster, party, "a")),
        ];

        Assert.Equivalent(
            new[] { "Operator", "Responder", "Observer" }.Select(user => Three.Secrets!.For($"broker {user}"))
                .Append(Three.Get("a").OperatorToken()),
            Credentials(Three).Intersect(Credentials(Restored)), strict: true);
    }

    [Theory]
    [InlineData("w", true)]
    [InlineData("other", false)]
    public void The_nodes_of_a_restored_pair_need_no_restart_for_its_own_witness(string witness, bool isKnown)
    {
        static string NodeSettings(ClusterRecord cluster) =>
            MachineFiles.Of(cluster, new("a", "random"), _ => "").Single(file => file.Path == MachineFiles.DropInOf("node")).Text;
        ClusterRecord saved = Three.Without("c").AsPair().Admit("w", "w", "a", isWitness: true);
        ClusterRecord restored = RestoredRecord.Of(saved, "a", "random", Noon).Admit("b", "b", "a");

        ClusterRecord after = restored.Admit(witness, "new", "a", isWitness: true);

        Assert.Equal((isKnown, isKnown), (after.PlannedWitness == witness, NodeSettings(restored) == NodeSettings(after)));
        Assert.DoesNotContain("//w:", NodeSettings(after.Without(witness)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_replacement_changes_no_layout_and_can_be_repeated()
    {
        ClusterRecord pair = Three.Without("c").AsPair().Admit("w", "w", "a", isWitness: true);

        ClusterRecord after = pair.Replace("a", "new a", "b").Replace("w", "new w", "b");

        Assert.Equal(new MachineLayout(pair, "b").Key, new MachineLayout(after, "b").Key);
        Assert.False(after.Get("w").ChangedLayout);
        Assert.NotEqual(pair.Get("a").NodeToken(), after.Get("a").NodeToken());
        Assert.Same(after, after.Replace("a", "new a", "b"));
    }

    [Fact]
    public void A_removed_node_takes_only_its_own_devices_along()
    {
        string after = NodeList.Remove("""
            <cluster name="c" config_version="1"><clusternodes>
              <clusternode name="a" nodeid="1"><fence><method name="m"><device name="pdu" plug="1"/></method></fence></clusternode>
              <clusternode name="b" nodeid="2"><fence><method name="m"><device name="bmc"/><device name="pdu" plug="2"/></method></fence>
              </clusternode></clusternodes><fencedevices><fencedevice name="pdu" agent="fence_apc"/>
              <fencedevice name="bmc" agent="fence_ipmilan"/><fencedevice name="spare" agent="fence_ilo"/></fencedevices><rm/></cluster>
            """, "b");

        Assert.Equal(["fence_apc", "fence_ilo"], after.Split('"').Where(word => word.StartsWith("fence_", StringComparison.Ordinal)));
    }

    private static string? KindOf(MachineFacts own, params MachineFacts[] others) =>
        new Belonging(Three, own, others) { AtBoot = own }.Decide()?.Kind;
}
