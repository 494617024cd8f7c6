using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Host;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Setup;

/// <summary>The real programs get the generated files of a server with a witness, in the middle of a rotation.</summary>
public sealed class When_a_certificate_is_shown_to_an_engine : IDisposable
{
    private const string Server = "127.0.0.2";

    private static readonly TimeSpan StartTimeMax = TimeSpan.FromSeconds(60);
    private static readonly string[] Holders = ["server", "etcd", "postgresql", "rabbitmq", "witness", "witness-etcd", "other-server"];

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-holders-").FullName;
    private readonly (int Client, int Peer) _ports = (FreePort.Find(), FreePort.Find());

    public When_a_certificate_is_shown_to_an_engine()
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        (string authority, string key) = Certificates.CreateAuthority(now);
        ClusterRecord cluster = new ClusterRecord
        {
            Name = "x", Authority = authority + Certificates.CreateAuthority(now).Certificate, RmtabPassword = "", IsPair = true,
            Servers = [Server, "127.0.0.3"], ServersWanted = 2, Secrets = new(key, "", null, null),
        }.Admit(Server, "secret", null) with { Witness = "w" };
        MachineLayout layout = new(cluster, Server);
        string Issue(string node, string file) => Certificates.Issue(cluster, node, now, "", (layout with { Node = node }).AliasesOf(file));

        GeneratedFile[] files =
        [
            .. LimitedAuthority.FilesOf(layout),
            .. MachineFiles.Of(
                cluster, new(Server, "secret") { Address = Server },
                path => layout.CertificateFiles.Contains(path) ? Issue(Server, path) : ""),
            new("/etc/quorate/server/server.pem", Issue(Server, MachinePaths.CertificateFile)),
            new("/etc/quorate/other-server/server.pem", Issue("127.0.0.3", MachinePaths.CertificateFile)),
            new("/etc/quorate/witness/server.pem", Issue("w", MachinePaths.CertificateFile)),
            new("/etc/quorate/witness-etcd/server.pem", Issue("w", EngineUnit.Etcd.CertificateFile)),
        ];
        foreach (GeneratedFile file in files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(_directory + file.Path)!);
            File.WriteAllText(_directory + file.Path, file.Text
                .Replace("/etc/quorate", $"{_directory}/etc/quorate", StringComparison.Ordinal)
                .Replace("/var/lib", _directory, StringComparison.Ordinal)
                .Replace($":{Ports.Etcd}", $":{_ports.Client}", StringComparison.Ordinal)
                .Replace($":{Ports.EtcdPeer}", $":{_ports.Peer}", StringComparison.Ordinal));
        }
    }

    private string Authority => _directory + MachinePaths.AuthorityFile;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Etcd_accepts_only_its_clients_and_its_peers()
    {
        await using ServerProcess etcd = ServerProcess.Start(
            _directory,
            $"bash -ac '. etc/quorate/etcd/environment; exec etcd --initial-cluster {Server}=https://{Server}:{_ports.Peer}'",
            "kill -KILL $server", new Dictionary<string, string>());
        await etcd.ListensAsync(_ports.Client, StartTimeMax);
        Task RequestAsync(string holder, params string[] request) =>
            ServerProcess.RunAsync("curl", ["--fail", "--http1.1", "--cacert", Authority, "--cert", FileOf(holder), .. request]);

        string[] clients = await AcceptedAsync(
            holder => RequestAsync(holder, "--data", """{"key":"YQ=="}""", $"https://{Server}:{_ports.Client}/v3/kv/range"));
        string[] peers = await AcceptedAsync(holder => RequestAsync(holder, $"https://{Server}:{_ports.Peer}/version"));

        Assert.Equal(["server", "etcd", "postgresql", "witness-etcd", "other-server"], clients);
        Assert.Equal(["server", "etcd", "witness-etcd", "other-server"], peers);
    }

    [Fact]
    public async Task The_TLS_library_of_Patroni_accepts_only_its_peers_and_the_servers() => Assert.Equal(
        ["server", "postgresql", "other-server"],
        await AcceptedAsync(holder => ServerProcess.RunAsync(
            "openssl", "verify", "-x509_strict", "-purpose", "sslclient", "-CAfile", _directory + CertificateHolders.PatroniClients.File,
            FileOf(holder))));

    [Fact]
    public async Task Erlang_accepts_only_brokers_and_the_servers()
    {
        string script = $$"""
            ssl:start(),
            [{server, Options}, _] = ssl_dist_sup:consult("{{_directory}}{{EngineFiles.DistributionFile}}"),
            {ok, Listener} = ssl:listen(0, [{ip, loopback}, {versions, ['tlsv1.2']} | Options]),
            {ok, {_, Port} } = ssl:sockname(Listener),
            Accepts = fun(Holder) ->
              File = "{{_directory}}/etc/quorate/" ++ Holder ++ "/server.pem",
              spawn(fun() -> ssl:connect({127, 0, 0, 1}, Port, [{verify, verify_none}, {certfile, File}]), timer:sleep(infinity) end),
              {ok, Socket} = ssl:transport_accept(Listener),
              element(1, ssl:handshake(Socket)) == ok
            end,
            file:write_file("{{_directory}}/accepted", lists:join(" ", lists:filter(Accepts, ["{{string.Join("\", \"", Holders)}}"]))),
            halt().
            """;

        await ServerProcess.RunAsync("env", "ERL_CRASH_DUMP_SECONDS=0", "erl", "-noshell", "-eval", script);

        Assert.Equal("server rabbitmq other-server", await File.ReadAllTextAsync($"{_directory}/accepted"));
    }

    [Fact]
    public void The_server_of_a_pair_accepts_only_its_peer() => Assert.Equal(["server"], Holders.Where(holder =>
    {
        using X509Certificate2 certificate = X509Certificate2.CreateFromPemFile(FileOf(holder));
        return Certificates.AcceptOnly(0, Server)(this, certificate, null, SslPolicyErrors.None);
    }));

    private string FileOf(string holder) => $"{_directory}/etc/quorate/{holder}/server.pem";

    private static async Task<string[]> AcceptedAsync(Func<string, Task> show)
    {
        Exception?[] refusals = await Task.WhenAll(Holders.Select(holder => Record.ExceptionAsync(() => show(holder))));
        return [.. Holders.Where((_, index) => refusals[index] is null)];
    }
}
