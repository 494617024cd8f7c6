using System.Runtime.Versioning;
using Quorate.Cli.Validate;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Integration.Cli;

/// <summary>Uses the metadata of Debian's resource-agents and fence-agents.</summary>
[SupportedOSPlatform("linux")]
public sealed class When_agent_options_are_checked : IDisposable
{
    private static readonly ConfigurationResult Read = ClusterConfigurationReader.Read(
        """
        <cluster><clusternodes><clusternode name="n1"><fence><method>
          <device name="ilo" delay="5" pasword="secret"/></method></fence></clusternode></clusternodes>
          <fencedevices><fencedevice name="ilo" agent="fence_ilo" hostname="127.0.0.1" login="x" ssl-insecure="1"/></fencedevices>
          <rm><ocf name="vip" agent="heartbeat:IPaddr2" autostart="0" ip="127.0.0.9" cidr_netmak="8" __trust_stop="1"/>
          <ocf name="other" agent="site:NotInstalled" anything="1"/></rm>
        </cluster>
        """,
        ResourceTypeCatalog.BuiltIn);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-");

    [Fact]
    public async Task Misspelt_options_are_named_and_old_spellings_are_accepted()
    {
        IReadOnlyList<ConfigProblem> problems = await new InstalledAgents().CheckAsync(Read, CancellationToken.None);

        Assert.Equal([(2, "password"), (4, "cidr_netmask")], problems.Select(problem => (problem.Line, problem.Text.Split('"')[^2])));
        Assert.DoesNotContain("secret", problems[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fence_script_of_the_site_is_not_run()
    {
        string script = Path.Combine(_directory.FullName, "fence_ilo");
        await File.WriteAllTextAsync(script, "#!/bin/sh\ntouch \"$0.ran\"\n");
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        Assert.Empty(await new InstalledAgents(_directory.FullName, _directory.FullName).CheckAsync(Read, CancellationToken.None));
        Assert.False(File.Exists($"{script}.ran"));
    }

    public void Dispose() => _directory.Delete(recursive: true);
}
