using Quorate.Contracts.V1;
using Quorate.Executor.Core.Standbys;
using Quorate.Executor.Service.Standbys;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Tests.Integration.Agents.Infrastructure;

namespace Quorate.Tests.Integration.Standbys;

public sealed class When_a_node_surveys_its_files : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("quorate-standby-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Odd_files_are_named_and_storage_is_left_alone()
    {
        Directory.CreateDirectory($"{_root}/etc/cache");
        Directory.CreateDirectory($"{_root}/disk");
        Array.ForEach(["etc/a.conf", "etc/a.conf~", "etc/cache/x", "disk/data"], name => File.WriteAllText($"{_root}/{name}", "a"));
        File.CreateSymbolicLink($"{_root}/etc/loop", "loop");
        File.CreateSymbolicLink($"{_root}/etc/up", "..");
        File.CreateSymbolicLink($"{_root}/etc/shared", $"{_root}/disk");
        File.CreateSymbolicLink($"{_root}/etc/zero", "/dev/zero");
        File.CreateSymbolicLink($"{_root}/etc/unreadable", "/sys/class/net/lo/speed");
        using (FileStream huge = File.Create($"{_root}/etc/huge"))
        {
            huge.SetLength(1L << 34);
        }

        NodeInspection response = await new DependencySurvey(new("n1")).AddAsync(
            new() { Id = "1" }, Scope($"compare='{_root}/etc {_root}/disk {_root}/typo' compare_ignore='*/cache'"));

        Assert.Equal(
            [
                "/etc/a.conf ", "/etc/huge too large (over 16 MiB)", "/etc/loop a link loop", "/etc/shared ",
                "/etc/unreadable unreadable (an I/O error)", "/etc/up a link loop", "/etc/zero ", "/typo missing",
            ],
            response.Dependencies!.Select(file => $"{file.Name[_root.Length..]} {file.Problem}").Order(StringComparer.Ordinal));
    }

    [SandboxFact]
    public async Task A_verification_reads_but_changes_nothing()
    {
        File.WriteAllText($"{_root}/a.conf", "a");
        Directory.CreateDirectory($"{_root}/disk");
        File.WriteAllText($"{_root}/disk/data", "a leftover below the mount point");
        string log = $"/var/log/{Path.GetFileName(_root)}";

        Assert.True((await VerifyAsync($"test -f {_root}/a.conf &amp;&amp; touch {log} /run/a.pid")).HasPassed);
        Assert.Equal("its verify command needs to write", (await VerifyAsync($"rm {_root}/a.conf")).Reason);
        Assert.Equal("its verify command needs the service's storage", (await VerifyAsync($"test -f {_root}/disk/data")).Reason);
        Assert.Equal("its verify command exits with status 3", (await VerifyAsync("echo hunter2; exit 3")).Reason);
        Assert.Equal((true, false), (File.Exists($"{_root}/a.conf"), File.Exists(log)));
    }

    [SandboxFact]
    public async Task A_move_is_verified_again_and_not_by_the_last_result()
    {
        StandbyVerifier verifier = new((_, _) => false);
        NodeInspection examined = await verifier.AddAsync(new() { Id = "1" }, Scope($"verify='test -f {_root}/a.conf'"));
        File.WriteAllText($"{_root}/a.conf", "a");

        NodeInspection asked = await verifier.AddAsync(
            new() { Id = "2", VerifiedServices = [new("service:web")] }, Scope($"verify='test -f {_root}/a.conf'"));

        Assert.Equal((false, true), (examined.Verifications![0].HasPassed, asked.Verifications![0].HasPassed));
    }

    [Fact]
    public async Task Owners_and_groups_have_the_names_that_the_system_gives_them()
    {
        File.WriteAllText($"{_root}/a.conf", "a");
        string user = Environment.UserName;

        NodeInspection response = await new DependencySurvey(new("n1")).AddAsync(new() { Id = "1" }, Scope($"compare='{_root}/a.conf'"));
        NodeAccounts accounts = await NodeAccounts.FindAsync([user, "daemon", "quorate-absent"], [], default);
        DependencyDigest file = Assert.Single(response.Dependencies!);
        DependencyDigest[] named = await NodeAccounts.NameOwnersAsync([file with { Owner = $"{accounts.Users["daemon"]}:54321" }], default);

        Assert.Equal(await PrintAsync("stat", "--format=%U:%G", $"{_root}/a.conf"), file.Owner);
        Assert.Equal("daemon:54321", named[0].Owner);
        Assert.Equal(
            (await PrintAsync("id", "-Gn", user)).Split(' ').Order(StringComparer.Ordinal), accounts.Memberships[user].Split(", "));
        Assert.DoesNotContain("quorate-absent", accounts.Memberships.Keys);
    }

    private static async Task<string> PrintAsync(string program, params string[] arguments) =>
        (await NodePrograms.RunAsync(new(program, arguments), default)).Output.Trim();

    private async Task<ResourceVerification> VerifyAsync(string command) => Assert.Single(
        (await new StandbyVerifier((_, _) => false).AddAsync(new() { Id = "1" }, Scope($"verify='{command}'"))).Verifications!);

    private StandbyScope Scope(string attributes) =>
        new(Configuration(attributes), StandbyResource.On(Configuration(attributes), new("n1")), default);

    private ClusterConfiguration Configuration(string attributes) => ClusterConfigurationReader.Read(
        $"""
        <cluster name="c" config_version="1">
          <clusternodes><clusternode name="n1"/><clusternode name="n2"/></clusternodes>
          <rm><service name="web">
            <fs name="disk" device="/dev/none" mountpoint="{_root}/disk"/><script name="web" file="{_root}/none" {attributes}/>
          </service></rm>
        </cluster>
        """, ResourceTypeCatalog.BuiltIn).Configuration!;
}
