using System.Net;
using System.Net.Sockets;
using Quorate.Contracts;
using Quorate.Tests.EndToEnd.Labs;
using Quorate.Tests.Integration.Rmtab;

namespace Quorate.Tests.EndToEnd.Exports;

/// <summary>
/// Real clients mount from a real <c>rpc.mountd</c> on each node; the export moves as planned, and then because its node dies. Source: rgmanager.md 7.5.
/// </summary>
[Trait("Run", "long")]
[Trait("Story", "guests/nfsexport")]
public sealed class When_an_export_fails_over(When_an_export_fails_over.Story story) : IClassFixture<When_an_export_fails_over.Story>
{
    private const int MountPort = 20048;

    public sealed class Story : LabStory
    {
        private string Exported => Lab.FileCalled("exported");

        /// <summary>What stands for <c>/var/lib/nfs/rmtab</c> of the next owner, once the service has started there.</summary>
        public string AfterTheMove { get; private set; } = "";

        /// <summary>The same of the owner after that.</summary>
        public string AfterTheDeath { get; private set; } = "";

        public string Host { get; private set; } = "";

        public string Path => Exported;

        protected override IReadOnlyList<string> Options => ["--nfs"];

        /// <summary>Its nodes have a network, which takes a broker of the lab's own.</summary>
        protected override IReadOnlyDictionary<string, string?> Environment =>
            new Dictionary<string, string?> { ["QUORATE_LAB_RABBITMQ"] = null, ["QUORATE_LAB_RABBITMQCTL"] = null };

        protected override async Task HappenAsync()
        {
            await WaitForShareAsync("n1");
            Mount(times: 3);
            (await Lab.QuorateAsync("relocate", "share", "--node", "n2")).MustSucceed();
            await WaitForShareAsync("n2");
            AfterTheMove = TableOf("n2");

            Mount(times: 2);
            string copy = System.IO.Path.Combine(Lab.FileCalled("disk"), ".clumanager", "rmtab");
            await Lab.WaitAsync("the copy on the disk has both mounts", () => Task.FromResult(File.ReadAllText(copy).Contains("0x00000005", StringComparison.Ordinal)), StepTimeout);
            await Lab.RunAsync("kill", "n2");
            await WaitForShareAsync("n1");
            AfterTheDeath = TableOf("n1");
        }

        private string TableOf(string node) => File.ReadAllText(System.IO.Path.Combine(Lab.FileCalled("nodes"), node, "server", "nfs", "rmtab"));

        private Task WaitForShareAsync(string node) => Lab.WaitAsync(
            $"share is started on {node}",
            async () => (await Lab.ClusterAsync())?.Services.SingleOrDefault(service => service.Name.Value == "service:share")
                is { State: ServiceState.Started, Owner: { } owner } && owner.Value == node,
            StepTimeout);

        /// <summary>From this machine, at the address that moves with the service.</summary>
        private void Mount(int times)
        {
            string configuration = File.ReadAllText(Lab.FileCalled("cluster.conf"));
            string address = configuration.Split("<ip address=\"")[1].Split('/')[0];
            using Socket connection = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            connection.Connect(IPAddress.Parse(address), MountPort);
            Host = ((IPEndPoint)connection.LocalEndPoint!).Address.ToString(); // It is connected.
            using MountClient client = new(connection);
            for (int mount = 0; mount < times; mount++)
            {
                client.Mount(Exported);
            }
        }
    }

    [Fact]
    public void The_node_it_moves_to_knows_its_clients() => Assert.Equal($"{story.Host}:{story.Path}:0x00000003\n", story.AfterTheMove);

    /// <summary>That node has had the export before, and its own old table says 3.</summary>
    [Fact]
    public void The_node_that_takes_it_over_from_a_dead_one_does_too() => Assert.Equal($"{story.Host}:{story.Path}:0x00000005\n", story.AfterTheDeath);
}
