using System.Globalization;
using Microsoft.Playwright;
using Quorate.Tests.EndToEnd.Labs;

namespace Quorate.Tests.EndToEnd.Dashboard;

/// <summary>A lab and a browser. scheduler1 is open, and scheduler2 requires tokens.</summary>
public sealed class DashboardLab : IAsyncLifetime
{
    public const string Markup = "<img src=x onerror=alert(1)>";
    public const string Password = "correct-horse-battery";

    private readonly DirectoryInfo _files = Directory.CreateTempSubdirectory("quorate-dashboard-");
    private readonly Dictionary<string, string> _tokens = [];
    private Lab? _lab;
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    public Lab Lab => _lab ?? throw new InvalidOperationException("The lab is not up.");

    private string LabDirectory => FileCalled("lab");

    public async Task InitializeAsync()
    {
        await WriteFilesAsync();
        Dictionary<string, string?> environment = [];
        _lab = await Lab.UpInAsync(
            new DirectoryInfo(LabDirectory), environment,
            ["--config", FileCalled("cluster.conf"), "--ttl", Lab.TtlMilliseconds.ToString(CultureInfo.InvariantCulture)]);
        foreach (string role in new[] { "operator", "observer" })
        {
            ProcessRun run = await Lab.QuorateAsync("token", "new", "--role", role, "--name", "oncall", "--file", FileCalled("tokens"));
            _tokens[role] = run.MustSucceed().Output.Trim();
        }
        environment["QUORATE_LAB_SET_SCHEDULER"] = $"Quorate__TokensFile={FileCalled("tokens")} "
            + $"Quorate__FenceAgentDirectories={Lab.Root}/examples/fence";
        await Lab.RunAsync("kill", "scheduler2");
        await Lab.RunAsync("start", "scheduler2");
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new()
        {
            ExecutablePath = Environment.GetEnvironmentVariable("QUORATE_TEST_CHROMIUM") ?? "/usr/bin/chromium",
            Args = ["--disable-gpu", "--disable-quic", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
        });
        Assertions.SetDefaultExpectTimeout(Tab.TimeoutMilliseconds);
    }

    public async Task DisposeAsync()
    {
        await (_browser?.DisposeAsync() ?? ValueTask.CompletedTask);
        _playwright?.Dispose();
        await (_lab?.DisposeAsync() ?? ValueTask.CompletedTask);
        _files.Delete(recursive: true);
    }

    internal Task<Tab> OpenAsync(string scheduler) =>
        Tab.OpenAsync(_browser ?? throw new InvalidOperationException("The browser is not running."), Lab.AddressOf(scheduler));

    internal string TokenOf(string role) => _tokens[role];

    internal async Task<Tab> SignInAsync(string role = "operator")
    {
        Tab tab = await OpenAsync("scheduler2");
        await tab.SignInAsync(_tokens[role]);
        await tab.ExpectAsync("h1:visible", "Overview");
        return tab;
    }

    private string FileCalled(string name) => Path.Combine(_files.FullName, name);

    private string Witness(string name) => $"""<ocf agent="quorate:Witness" name="{name}" directory="{LabDirectory}/witness"/>""";

    private async Task WriteFilesAsync()
    {
        await File.WriteAllTextAsync(FileCalled("reportd"), $"""
            #!/bin/sh
            case $1 in
              start) echo 'loading template {Markup}'; echo 'listen tcp :8443: bind: address already in use' >&2; exit 1 ;;
              status) exit 3 ;;
            esac
            """);
        File.SetUnixFileMode(FileCalled("reportd"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await File.WriteAllTextAsync(FileCalled("backupd"), $"""
            #!/bin/sh
            running={LabDirectory}/backup-runs
            case $1 in
              start) uname -n >$running ;;
              stop) if [ -e $running ]; then echo 'the tape drive is busy' >&2; exit 1; fi ;;
              status) grep -qsx "$(uname -n)" $running || exit 3 ;;
            esac
            """);
        File.SetUnixFileMode(FileCalled("backupd"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await File.WriteAllTextAsync(FileCalled("cluster.conf"), $"""
            <cluster name="production" config_version="1">
              <clusternodes>
                <clusternode name="n1" nodeid="1"/>
                <clusternode name="n2" nodeid="2"/>
                <clusternode name="n3" nodeid="3" on_lease_loss="keep">
                  <fence><method name="power"><device name="pdu" broken="{LabDirectory}/pdu-is-broken"/></method></fence>
                </clusternode>
              </clusternodes>
              <fence_daemon post_join_delay="3"/>
              <fencedevices><fencedevice name="pdu" agent="fence_lab" lab="{LabDirectory}" passwd="{Password}"/></fencedevices>
              <rm>
                <failoverdomains>
                  <failoverdomain name="front" ordered="1">
                    <failoverdomainnode name="n1" priority="1"/>
                    <failoverdomainnode name="n2" priority="2"/>
                  </failoverdomain>
                </failoverdomains>
                <service name="web" domain="front">{Witness("web")}</service>
                <service name="mail">{Witness("mail")}</service>
                <service name="dns"/>
                <service name="files"/>
                <service name="ldap"/>
                <service name="shop">
                  {Witness("shop-db")}
                  {Witness("shop-app")}
                </service>
                <service name="reports" autostart="0"><script name="reportd" file="{FileCalled("reportd")}"/></service>
                <service name="backup" autostart="0"><script name="backupd" file="{FileCalled("backupd")}"/></service>
              </rm>
            </cluster>
            """);
    }
}
