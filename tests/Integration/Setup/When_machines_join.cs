using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Quorate.Hosting.Access;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;
using Quorate.Machine.Service.Joining;

namespace Quorate.Tests.Integration.Setup;

/// <summary>The rules of init and join that need no machine. tests/Install runs the commands under systemd.</summary>
public sealed class When_machines_join
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    [Fact]
    public void The_first_three_become_servers_and_a_later_one_fills_a_vacancy()
    {
        ClusterRecord four = Cluster("a", "b", "c", "d");

        ClusterRecord replaced = Admit(four.Without("b"), "e");
        ClusterRecord returned = Admit(four.Without("b"), "b");

        Assert.Equal(["a", "b", "c"], four.Servers);
        Assert.Equal(["a", "e", "c"], Admit(replaced, "f").Servers);
        Assert.Equal((true, false), (replaced.Get("e").ChangedServers, returned.Get("b").ChangedServers));
    }

    [Fact]
    public void The_layout_follows_the_machines()
    {
        ClusterRecord one = Admit(Cluster("a") with { ServersWanted = 1 }, "b");

        ClusterRecord pair = one.Promote("b", SecretOf("b"), "a");
        ClusterRecord witnessed = pair.Admit("w", SecretOf("w"), "a", isWitness: true);
        ClusterRecord three = Admit(witnessed.Without("w"), "c");

        ClusterRecord[] all = [one, pair, witnessed, three, three.Without("a"), three.Without("a").AsPair()];
        Assert.Equal([null, "a b", "a b w", null, null, "b c"], all.Select(each => new MachineLayout(each, "b").Key));
        Assert.Throws<SetupException>(() => one.Promote("b", SecretOf("other"), "a"));
        Assert.Throws<SetupException>(() => Admit(witnessed, "c"));
        Assert.Throws<SetupException>(() => three.Admit("w", SecretOf("w"), "a", isWitness: true));
        Assert.Throws<SetupException>(three.AsPair);
    }

    [Fact]
    public void A_witness_gets_no_database_and_no_broker()
    {
        ClusterRecord cluster = Cluster("a", "b").Admit("w", SecretOf("w"), "a", isWitness: true);

        string[] paths = [.. MachineFiles.Of(cluster.CopyFor("w"), new("w", SecretOf("w")), _ => "").Select(file => file.Path)];

        Assert.Contains("/etc/quorate/etcd/environment", paths);
        Assert.Contains(MachineFiles.DropInOf("quorum"), paths);
        Assert.All(paths, path => Assert.DoesNotMatch("postgresql|rabbitmq|scheduler", path));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_replica_of_a_witness_loses_the_database_when_every_machine_is_upgraded(bool isUpgraded)
    {
        ClusterRecord cluster = Cluster("a", "b").Admit("w", SecretOf("w"), "a", isWitness: true)
            with { Identities = isUpgraded ? IdentityStep.Enforced : IdentityStep.Offered };

        GeneratedFile[] files = [.. MachineFiles.Of(cluster.CopyFor("w"), new("w", SecretOf("w")), _ => "")];

        string settings = files.Single(file => file.Path == MachineFiles.DropInOf("quorum")).Text;
        Assert.All(
            [DatabaseAccess.Password(cluster, DatabaseAccess.Writer), "quorum-token"],
            text => Assert.Equal(!isUpgraded, files.Any(file => file.Text.Contains(text, StringComparison.Ordinal))));
        Assert.Equal(isUpgraded, settings.Contains("Quorate__DatabaseFile=\n", StringComparison.Ordinal));
        Assert.Equal(isUpgraded, settings.EndsWith("\nExecStart=\nExecStart=/opt/quorate/quorate-witness\n", StringComparison.Ordinal));
        Assert.DoesNotContain("Quorate__EtcdUrls", settings, StringComparison.Ordinal);
    }

    [Fact]
    public void A_repeated_join_changes_nothing_and_another_machine_cannot_take_the_name()
    {
        ClusterRecord cluster = Cluster("a", "b");

        Assert.Same(cluster, Admit(cluster, "b"));
        Assert.Throws<SetupException>(() => cluster.Admit("b", SecretOf("other"), "a"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("-b")]
    [InlineData("b c")]
    [InlineData("b\n")]
    [InlineData("b.example.com")]
    public void A_name_that_the_engines_cannot_use_is_refused(string name) => Assert.Throws<SetupException>(() => Cluster("a", name));

    [Fact]
    public void A_plain_node_gets_only_its_own_secrets()
    {
        ClusterRecord cluster = Cluster("a", "b", "c", "d");

        string copy = JsonSerializer.Serialize(cluster.CopyFor("d"));
        IEnumerable<GeneratedFile> files = MachineFiles.Of(cluster.CopyFor("d"), new("d", SecretOf("d")), _ => "");

        Assert.DoesNotMatch($"PRIVATE KEY|{cluster.RequireSecrets().Seed}|{SecretOf("a")}", copy);
        Assert.Equal(
            ["token.operator", "token", "executor", "rmtab"],
            files.Where(file => file.Owner is not null).Select(file => Path.GetFileName(file.Path)));
    }

    [Fact]
    public void A_removed_machine_loses_its_tokens_and_those_of_users_are_kept()
    {
        ClusterRecord cluster = Cluster("a", "b");
        string before = Tokens(cluster, "") + new AccessToken(ApiRole.Observer, "grafana", AccessToken.HashOf("mine")).Line;

        TokenTable after = TokenTable.Parse(Tokens(cluster.Without("b"), before), "tokens");

        string[] secrets = ["mine", cluster.Get("a").NodeToken(), cluster.Get("b").NodeToken(), cluster.Get("b").OperatorToken()];
        Assert.Equal(["grafana", "a", null, null], secrets.Select(secret => after.Find(secret)?.Name));
    }

    [Fact]
    public void The_scrape_job_names_every_server_and_has_a_token_for_metrics_only()
    {
        ClusterRecord cluster = Cluster("a", "b", "c", "d");

        string job = ScrapeJob.Of(cluster);

        Assert.Contains("""["a:8080", "b:8080", "c:8080", "a:8081", "b:8081", "c:8081"]""", job, StringComparison.Ordinal);
        Assert.Equal(ApiRole.Metrics, TokenTable.Parse(Tokens(cluster, ""), "tokens").Find(job.Split("credentials: \"")[1][..64])?.Role);
    }

    [Fact]
    public void A_token_works_only_unchanged_in_its_cluster_until_it_expires()
    {
        ClusterRecord cluster = Cluster("a");
        JoinToken token = JoinToken.Issue(cluster.RequireSecrets(), "a", new string('f', 43), Now.AddHours(1));
        SetupRequest join = new(SetupRequest.Join, "b", SecretOf("b")) { Token = $"{token}", KnowsFoundings = true };
        JoinToken extended = token with { Expires = token.Expires + 1 };

        SetupServer.Authorize(cluster, "a", join, Now);

        Assert.Throws<SetupException>(() => SetupServer.Authorize(cluster, "a", join, Now.AddHours(1)));
        Assert.Throws<SetupException>(() => SetupServer.Authorize(Cluster("a"), "a", join, Now));
        Assert.Throws<SetupException>(() => SetupServer.Authorize(cluster, "a", join with { Token = $"{extended}" }, Now));
        Assert.Throws<SetupException>(() => SetupServer.Authorize(cluster, "a", join with { Token = join.Token[..^1] }, Now));
        Assert.Throws<SetupException>(() => token.VerifyIssuer("renewed"));
    }

    [Theory]
    [InlineData("127.0.1.1", "127.0.1.1", true)]
    [InlineData("127.0.1.1", "b", false)]
    [InlineData("203.0.113.77", "203.0.113.77", false)]
    [InlineData("203.0.113.77", "b", true)]
    public async Task Only_its_own_name_may_resolve_to_a_server(string name, string self, bool isAccepted) =>
        Assert.Equal(isAccepted, await NetworkChecks.CheckNameAsync(name, self, isServer: true, CancellationToken.None) is null);

    [Theory]
    [InlineData(SetupRequest.Store, "b", "b", true)]
    [InlineData(SetupRequest.Store, "d", "d", false)]
    [InlineData(SetupRequest.Restart, "d", "d", false)]
    [InlineData(SetupRequest.Leave, "d", "d", true)]
    [InlineData(SetupRequest.Leave, "b", "d", false)]
    public void Only_servers_administer_other_machines(string action, string node, string secretOf, bool isAllowed)
    {
        ClusterRecord cluster = Cluster("a", "b", "c", "d");

        Exception? refusal = Record.Exception(() => SetupServer.Authorize(cluster, "a", new(action, node, SecretOf(secretOf)), Now));

        Assert.Equal(isAllowed, refusal is null);
    }

    [Fact]
    public async Task A_request_is_sent_only_to_a_verified_server()
    {
        ClusterRecord cluster = Cluster("a");
        string pem = Certificates.Issue(cluster, "a", Now);
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem, pem);
        JoinToken token = new("a", 0, Certificates.Fingerprint(certificate), "");

        Assert.True(await ArrivesAsync(certificate, SetupChannel.Trusting(token)));
        Assert.True(await ArrivesAsync(certificate, SetupChannel.Trusting(cluster.Authority, "a")));
        Assert.False(await ArrivesAsync(certificate, SetupChannel.Trusting(token with { Fingerprint = "other" })));
        Assert.False(await ArrivesAsync(certificate, SetupChannel.Trusting(cluster.Authority, "b")));
        Assert.False(await ArrivesAsync(certificate, SetupChannel.Trusting(Cluster("a").Authority, "a")));
    }

    private static async Task<bool> ArrivesAsync(X509Certificate2 certificate, SslClientAuthenticationOptions trust)
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        DnsEndPoint server = new("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        bool hasArrived = false;
        Task sending = SetupChannel.SendAsync(server, trust, new(SetupRequest.Fetch, "b", ""), CancellationToken.None);
        Task serving = SetupChannel.ServeAsync(await listener.AcceptSocketAsync(), certificate, _ =>
        {
            hasArrived = true;
            return Task.FromResult(new SetupResponse());
        }, CancellationToken.None);

        Exception? failure = await Record.ExceptionAsync(() => Task.WhenAll(sending, serving));
        Assert.Equal(hasArrived, failure is null);
        return hasArrived;
    }

    private static string Tokens(ClusterRecord cluster, string existing) =>
        MachineFiles.Of(cluster, new("a", SecretOf("a")), _ => existing).Single(file => file.Path == MachineFiles.TokensFile).Text;

    private static string SecretOf(string node) => Secrets.Derive("test", node);

    private static ClusterRecord Admit(ClusterRecord cluster, string node) => cluster.Admit(node, SecretOf(node), "a");

    private static ClusterRecord Cluster(params string[] nodes)
    {
        (string authority, string key) = Certificates.CreateAuthority(Now);
        ClusterRecord empty = new()
        {
            Name = "test", Authority = authority, Servers = [nodes[0]], ServersWanted = 3, RmtabPassword = "rmtab",
            Secrets = new(key, AccessToken.NewSecret(), null, null),
        };
        return nodes.Aggregate(empty, Admit);
    }
}
