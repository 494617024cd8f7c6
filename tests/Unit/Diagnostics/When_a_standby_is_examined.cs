using System.Text;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Executor.Core.Standbys;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Findings;
using Quorate.Scheduler.Core.Standbys;

namespace Quorate.Tests.Unit.Diagnostics;

public sealed class When_a_standby_is_examined
{
    private static readonly ClusterConfiguration Cluster = ClusterConfigurationReader.Read(
        """
        <cluster name="c" config_version="1">
          <clusternodes><clusternode name="n1"/><clusternode name="n2"/><clusternode name="n3"/></clusternodes>
          <rm><service name="web"/></rm>
        </cluster>
        """, ResourceTypeCatalog.BuiltIn).Configuration!;

    [Theory]
    [InlineData("a=1", "a=1", "a=1", null)]
    [InlineData("name=n1.test", "name=n2.test", "# written on n3\nname=n3.test", null)]
    [InlineData("n1 n2 n3", "n1 n2 n3", "n1 n2 n3", null)]
    [InlineData("a=2", "a=1", "a=1", "variant 1 on n2, n3; variant 2 on n1")]
    [InlineData("n1 n2 n3", "n1 n2 n3", "n1 n2", "variant 1 on n1, n2; variant 2 on n3")]
    [InlineData("a=1", null, "a=1", "present on n1, n3; missing on n2")]
    public void Only_a_real_difference_is_reported(string first, string? second, string third, string? text)
    {
        ComparisonView view = NodeComparison.Of(Cluster, Responses(first, second, third));

        Assert.Equal(text is null ? [] : [$"file /etc/a: {text}"], view.Differences.Select(difference => difference.Text));
    }

    [Fact]
    public void A_file_that_its_group_cannot_read_differs()
    {
        int[] modes = [0b110_100_000, 0b110_110_000, 0b110_000_000];
        var responses = Responses("a", "a", "a").Zip(modes).ToDictionary(
            node => node.First.Key,
            node => (NodeInspection?)new() { Id = "", Dependencies = [node.First.Value!.Dependencies![0] with { Mode = node.Second }] });

        Assert.EndsWith("present with mode 600 on n3", Assert.Single(NodeComparison.Of(Cluster, responses).Differences).Text);
        responses.Remove(new("n3"));
        Assert.Empty(NodeComparison.Of(Cluster, responses).Differences);
    }

    [Theory]
    [InlineData("file", "root:www", "root:root", "file a: present owned by root:www on n1, n2; present owned by root:root on n3")]
    [InlineData("membership", "ssl, www", "www", "membership a: in ssl, www on n1, n2; in www on n3")]
    [InlineData("membership", "www", null, null)]
    public void Owners_and_groups_are_compared_by_name(string kind, string usual, string? third, string? text)
    {
        DependencyDigest Found(string names) => new()
        {
            Kind = kind, Name = "a", Value = kind == "file" ? "" : names, Owner = kind == "file" ? names : null,
            Services = [ServiceName.Parse("web")],
        };

        ComparisonView view = NodeComparison.Of(Cluster, new[] { usual, usual, third }.Index().ToDictionary(
            node => new NodeName($"n{node.Index + 1}"),
            node => (NodeInspection?)new() { Id = "", Dependencies = node.Item is null ? [] : [Found(node.Item)] }));

        Assert.Equal(text, view.Differences.SingleOrDefault()?.Text);
    }

    [Theory]
    [InlineData(StandbyExamination.Difference, null, false)]
    [InlineData(StandbyExamination.Difference, "n1", true)]
    [InlineData(StandbyExamination.Verification, "n1", true)]
    public void A_lasting_difference_causes_no_further_examinations(string check, string? node, bool isDue)
    {
        Examination examination = new(DateTimeOffset.UnixEpoch)
        {
            Findings = [new() { Severity = "warning", Check = check, Text = "", Node = node is null ? null : new NodeName(node) }],
        };

        Assert.Equal(isDue, examination.IsInspectionDue("changed", DateTimeOffset.UnixEpoch.AddMinutes(14)));
    }

    [Fact]
    public void A_node_without_a_response_is_named_and_differs_in_nothing()
    {
        Dictionary<NodeName, NodeInspection?> responses = Responses("a", "a");
        responses[new("n2")] = null;

        ComparisonView view = NodeComparison.Of(Cluster, responses);

        Assert.Empty(view.Differences);
        Assert.Equal(["[n2, it did not respond]", "[n3, it is not online]"], view.Unchecked.Select(node => $"{node}"));
    }

    [Theory]
    [InlineData(1, "[emerg] unknown directive \"hunter2\" in /etc/nginx/a.conf:12", false, "exits with status 1 at /etc/nginx/a.conf:12")]
    [InlineData(1, "Syntax error on line 5 of /etc/a/b.conf:\nbad /hunter2/x", false,
        "exits with status 1 at /etc/a/b.conf:5 (syntax error)")]
    [InlineData(1, "[warn] /srv/web is missing\nbad http://me:hunter2@host/etc/x", false, "exits with status 1")]
    [InlineData(1, "[emerg] cannot load certificate \"/srv/web/a.pem\"", null, "needs the service's storage")]
    [InlineData(1, "bind() to 192.0.2.9:80 failed (99: Cannot assign requested address)", null, "needs the service's address")]
    [InlineData(1, "cannot connect to 192.0.2.1", null, "needs the service's address")]
    [InlineData(1, "mkdir /var/lib/a: Read-only file system", null, "needs to write")]
    [InlineData(null, "", null, "did not end in time")]
    [InlineData(1, "[ALERT] parsing [/etc/h.cfg:3] : cannot open '/srv/web/a.pem'\n[ALERT] parsing [/etc/h.cfg:9] : 'mode' expects a word\n"
        + "[ALERT] Error(s) found in configuration file : /etc/h.cfg", false, "exits with status 1 at /etc/h.cfg:9")]
    [InlineData(1, "/etc/b.conf:7: missing ';' before '}'\nbind 192.0.2.1: failed", false, "exits with status 1 at /etc/b.conf:7")]
    [InlineData(1, "open /srv/web/a: failed\nopen /etc/a.key: Permission denied", false,
        "exits with status 1 at /etc/a.key (Permission denied)")]
    [InlineData(1, "[emerg] unknown directive \"/srv/web\" in /etc/n.conf:4", false, "exits with status 1 at /etc/n.conf:4")]
    [InlineData(1, "ERROR: the idmap ranges overlap\n[files]\n\tpath = /srv/web", false, "exits with status 1")]
    [InlineData(1, "[emerg] open() \"/srv/web/a\" failed in /etc/n.conf:4\nnginx: configuration file /etc/n.conf test failed", null,
        "needs the service's storage")]
    [InlineData(1, "AH00526: Syntax error on line 5 of /etc/a.conf:\nfile '/srv/web/a.pem' does not exist\nAction '-t' failed.", null,
        "needs the service's storage")]
    [InlineData(1, "/etc/b.conf:2: change directory to '/srv/web' failed\n/etc/b.conf:2: parsing failed\n/etc/b.conf:5: 'a' is obsolete",
        null, "needs the service's storage")]
    [InlineData(1, "[ALERT] parsing [/etc/h.cfg:3] : 'bind' in section 'frontend' : \n  unable to load '/srv/web/a.pem'", null,
        "needs the service's storage")]
    [InlineData(1, "Error: failed\n  File \"/etc/a.py\", line 3, in error\nNo such file or directory: '/srv/web/a'", null,
        "needs the service's storage")]
    public void A_verification_fails_only_for_the_node_itself(int? code, string output, bool? hasPassed, string reason)
    {
        VerificationJudge judge = new(path => PathText.IsWithin(path, "/srv/web"), path => PathText.IsWithin(path, "/etc"), ["192.0.2.1"]);

        Assert.Equal((hasPassed, $"`test` {reason}"), judge.Decide("test", isDefault: true, code, output));
    }

    [Theory]
    [InlineData("/usr/sbin/nginx -g daemon on; master_process on; -c /etc/shop.conf", "/usr/sbin/nginx -t -c /etc/shop.conf", null)]
    [InlineData("/usr/sbin/haproxy -Ws -f $CONFIG ${MORE}", "/usr/sbin/haproxy -c -f /etc/a -f /etc/c", null)]
    [InlineData("/usr/bin/postmaster -D /data/pg", "", "/data/pg")]
    [InlineData("/bin/sh -c exec /usr/sbin/mariadbd --datadir=/data/my", "", "/data/my")]
    [InlineData("/usr/local/bin/backup /var/lib/postgres", null, null)]
    public void A_known_daemon_keeps_the_options_of_its_unit(string start, string? verification, string? data)
    {
        string shown = $"Id=a.service\nExecStart={{ path={start.Split(' ')[0]} ; argv[]={start} ; ignore_errors=no }}\n"
            + "Environment=CONFIG=/etc/old \"MORE=-f /etc/c\"\nEnvironmentFiles=/etc/default/a (ignore_errors=yes)\n";

        KnownDaemon? daemon = KnownDaemon.Of(UnitFacts.Parse(shown, _ => ["# CONFIG=/etc/no", "CONFIG=\"/etc/a\""]).Single());

        Assert.Equal((verification, data), (daemon is null ? null : string.Join(' ', daemon.Verification), daemon?.DataDirectory));
    }

    private static Dictionary<NodeName, NodeInspection?> Responses(params string?[] files) => files.Index().ToDictionary(
        file => new NodeName($"n{file.Index + 1}"),
        file =>
        {
            (ContentDigests digests, byte[] content) = (new("key", [$"n{file.Index + 1}"]), Encoding.UTF8.GetBytes(file.Item ?? ""));
            DependencyDigest found = new()
            {
                Kind = "file", Name = "/etc/a", Value = digests.Of(content), Likeness = digests.LikenessOf(content),
                Services = [ServiceName.Parse("web")],
            };
            return (NodeInspection?)new() { Id = "", Dependencies = file.Item is null ? [] : [found] };
        });
}
