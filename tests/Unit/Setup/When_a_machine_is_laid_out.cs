using System.Text.Json.Nodes;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Quorate.Machine.Core;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_a_machine_is_laid_out
{
    private static readonly DateTimeOffset Now = new(2026, 6, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(null, "a b", "", "repair rabbitmq pair postgresql")]
    [InlineData("a b", "a b", "", "")]
    [InlineData("a b w", "a b", "", "repair pair")]
    [InlineData("a x", "a b", "", "repair pair")]
    [InlineData("a b", "a b c", "pair", "repair postgresql rabbitmq")]
    [InlineData(null, "a b c", "", "")]
    [InlineData(null, "a b c", "", "repair rabbitmq amqp", true)]
    [InlineData("a b", "a b c", "pair", "repair postgresql rabbitmq amqp", true)]
    [InlineData(MachineLayout.ProxiesKey, "a b", "amqp", "repair rabbitmq pair postgresql", true)]
    [InlineData(MachineLayout.ProxiesKey, "a b c", "", "", true)]
    public void A_change_touches_only_the_units_that_differ(
        string? before, string servers, string removed, string changed, bool hasStandbys = false)
    {
        static string Text(string[] units) => string.Join(' ', units).Replace("quorate-", "");

        var difference = new MachineLayout(Cluster(servers) with { HasStandbyBrokers = hasStandbys }, "a").DifferenceFrom(before);

        Assert.Equal((removed, changed), (Text(difference.Removed), Text(difference.Changed)));
    }

    [Theory]
    [InlineData("a", "b", "8081 8084 8080 5681 2389 2390 5442 8018 8085 2391")]
    [InlineData("a", "w", "8081 8084 2389 2390")]
    [InlineData("w", "a", "8081 8084 2389 2390")]
    [InlineData("node", "a", "8081 8084 8080 5681")]
    [InlineData("node", "w", "8081")]
    public void A_machine_tries_the_ports_that_it_needs_on_another(string from, string to, string ports)
    {
        string text = NeededConnections.Of(Cluster("a b") with { IsPair = true, Witness = "w" }, from).Text;

        Assert.Equal(ports.Split(' '), text.Split('\n').Select(line => line.Split(' '))
            .Where(line => line is [_, var other, ..] && other == to)
            .Select(line => line[2]));
    }

    [Fact]
    public void A_new_engine_has_its_own_user_and_key()
    {
        Dictionary<string, GeneratedFile> files = Files(null);

        Assert.All([EngineUnit.Etcd, EngineUnit.Database, EngineUnit.Broker], engine =>
        {
            Assert.Equal(new(engine.CertificateCopy, engine.CertificateFile, engine.Name), files[engine.CertificateCopy]);
            Assert.Contains($"User={engine.Name}\n", files[MachineFiles.DropInOf(engine.Program)].Text);
        });
        Assert.DoesNotContain(files.Values, file => file.Owner is "postgres" or "etcd" or "rabbitmq");
        Assert.DoesNotContain("owner postgres", files[EngineFiles.PatroniFile].Text);
    }

    [Fact]
    public void An_engine_of_an_earlier_release_keeps_its_user_until_its_drop_in_exists()
    {
        (string copy, string dropIn) = (EngineUnit.Database.CertificateCopy, MachineFiles.DropInOf("postgresql"));

        Assert.Equal(new(copy, MachinePaths.CertificateFile, "postgres"), Files(null, copy)[copy]);
        Assert.DoesNotContain(dropIn, Files(null, copy).Keys);
        Assert.Contains("owner postgres", Files(null, copy)[EngineFiles.PatroniFile].Text);
        Assert.Equal("quorate-postgresql", Files(null, copy, dropIn)[EngineFiles.PatroniFile].Owner);
        Assert.Contains("owner postgres", Files(null, copy, dropIn, EngineAccounts.GrantFile)[EngineFiles.PatroniFile].Text);
    }

    [Theory]
    [InlineData("192.0.2.1", "192.0.2.1")]
    [InlineData("2001:db8::1", "[2001:db8::1]")]
    public void With_an_address_nothing_listens_on_all(string address, string host)
    {
        string text = string.Concat(Files(address).Values.Select(file => file.Text));

        Assert.DoesNotMatch(@"0\.0\.0\.0|\*:", text);
        Assert.All([8080, 8081, 8084, 2389, 2390, 5442, 8018], port => Assert.Contains($"{host}:{port}", text));
        Assert.Contains($"= {address}:5681", text);
    }

    [Fact]
    public void With_a_found_address_only_the_setup_port_listens_on_all()
    {
        GeneratedFile[] files =
            [.. MachineFiles.Of(Cluster("a b c"), new("a", "secret") { Address = "192.0.2.1", IsAddressFound = true }, _ => "")];

        Assert.Equal([MachineFiles.SocketDropIn], Files("192.0.2.1").Keys.Except(files.Select(file => file.Path)));
        Assert.DoesNotMatch(@"0\.0\.0\.0|\*:", string.Concat(files.Select(file => file.Text)));
    }

    [Fact]
    public void Patroni_distrusts_etcd_from_the_join_of_a_witness_on()
    {
        ClusterRecord pair = Cluster("a b").Admit("b", "second", "a") with { IsPair = true };
        ClusterRecord witnessed = pair.Admit("w", "third", "a", isWitness: true);

        ClusterRecord[] records = [pair, witnessed, witnessed.Without("w")];
        Assert.Equal([false, true, true], records.Select(cluster => EngineFiles.BesideDatabase(cluster, new("a", "secret"), _ => "")
            .Single(file => file.Path == EngineFiles.MembersFile).Text.Contains("postgres://b:5442/postgres", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("", "", "{}")]
    [InlineData("\n", """{"a": 1}""", """{"a": 1}""")]
    [InlineData("{}", """{"a": 1}""", "{}")]
    public void Patroni_keeps_only_the_settings_from_before_the_witness(string earlier, string current, string expected)
    {
        ClusterRecord cluster = Cluster("a b") with { HadWitness = true };
        Dictionary<string, string> files = new() { [EngineFiles.EarlierSettingsFile] = earlier, [EngineFiles.DynamicFile] = current };

        GeneratedFile[] written = EngineFiles.BesideDatabase(cluster, new("a", "secret"), path => files.GetValueOrDefault(path, ""));

        Assert.Equal(expected, written.Single(file => file.Path == EngineFiles.EarlierSettingsFile).Text);
    }

    [Fact]
    public void A_setting_that_Patroni_does_not_see_is_named() => Assert.Equal(
        ["postgresql.parameters.archive_command", "standby_cluster.host"],
        PatroniSettings.FindIgnored(
            JsonNode.Parse("""
                {"ttl": 9, "postgresql": {"parameters": {"work_mem": "8MB", "archive_command": "x"}}, "standby_cluster": {"host": "w"}}
                """)!.AsObject(),
            JsonNode.Parse("""{"ttl": 9, "postgresql": {"parameters": {"work_mem": "8MB"}}}""")));

    [Theory]
    [InlineData("w")]
    [InlineData("a,w")]
    [InlineData("a;Host=w")]
    public void No_password_goes_to_a_leader_that_is_not_a_server(string leader) =>
        Assert.Throws<SetupException>(() => DatabaseAccess.SuperuserConnection(Cluster("a b") with { Witness = "w" }, leader));

    [Theory]
    [InlineData(true, null, "the cluster uses IPv6")]
    [InlineData(true, "192.0.2.1", "the cluster uses IPv6")]
    [InlineData(false, "2001:db8::1", "the cluster uses IPv4")]
    [InlineData(false, "203.0.113.77", "not an address of this machine")]
    [InlineData(false, "127.0.0.2", "localhost resolves to")]
    public async Task An_unusable_address_is_refused(bool isIpv6, string? address, string reason) =>
        Assert.Contains(reason, await NetworkChecks.CheckOwnAddressAsync(
            new("localhost", true, true, true, []) { IsIpv6 = isIpv6 }, address is null ? null : IPAddress.Parse(address), default));

    [Fact]
    public void A_certificate_from_a_clock_that_was_ahead_is_valid_or_renewed()
    {
        (string authority, string key) = Certificates.CreateAuthority(Now.AddYears(9));
        string pem =
            Certificates.Issue(Cluster("a") with { Authority = authority, Secrets = new(key, "", null, null) }, "a", Now.AddYears(9));
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem);
        using X509Chain chain = new() { ChainPolicy = Certificates.TrustOnly(authority) };
        chain.ChainPolicy.VerificationTime = Now.UtcDateTime;

        Assert.True(chain.Build(certificate));
        Assert.False(Certificates.IsDue(pem, Now));
        Assert.True(Certificates.IsDue(pem, certificate.NotBefore.AddDays(-1)));
        Assert.True(Certificates.IsDue(pem, certificate.NotAfter.AddDays(-30)));
    }

    [Fact]
    public void A_damaged_certificate_is_recognized_and_issued_again()
    {
        (string authority, string key) = Certificates.CreateAuthority(Now);
        ClusterRecord cluster = Cluster("a") with { Authority = authority, Secrets = new(key, "", null, null) };

        Assert.All(["", "text", Certificates.Issue(cluster, "a", Now)[..^50], authority], damaged =>
        {
            Assert.False(Certificates.IsWhole(damaged));
            Assert.True(Certificates.IsWhole(Certificates.Issue(cluster, "a", Now, damaged)));
        });
    }

    [Fact]
    public void A_record_without_its_later_fields_is_read()
    {
        ClusterRecord? read = MachineJson.Read<ClusterRecord>(
            """{"name":"x","authority":"","servers":["a"],"serversWanted":1,"rmtabPassword":""}""");

        Assert.Equal(["a"], read!.Admit("a", "secret", null).JoinedServers());
    }

    private static ClusterRecord Cluster(string servers) => new ClusterRecord
    {
        Name = "x", Authority = "", RmtabPassword = "", Servers = servers.Split(' '), ServersWanted = 3, Secrets = new("", "", null, null),
    }.Admit("a", "secret", null);

    /// <summary>Root's certificates and the given files exist, and each contains its path.</summary>
    private static Dictionary<string, GeneratedFile> Files(string? address, params string[] existing) => MachineFiles.Of(
        Cluster("a b c"), new("a", "secret") { Address = address },
        path => existing.Concat(new MachineLayout(Cluster("a b c"), "a").CertificateFiles).Contains(path) ? path : "")
        .ToDictionary(file => file.Path);
}
