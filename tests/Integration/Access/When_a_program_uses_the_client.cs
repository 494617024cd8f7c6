using System.Security.Cryptography.X509Certificates;
using Quorate.Client;
using Quorate.Client.Bus;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Contracts.Views;
using Quorate.Hosting.Access;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Access;

/// <summary>Both clients on a real cluster, with no more than the permissions of an operator or an observer.</summary>
[Collection(BrokerWithUsers.Collection)]
[Trait("Level", "2")]
public sealed class When_a_program_uses_the_client(BrokerWithUsers broker)
{
    private static readonly BusOptions Prefixed = new() { Prefix = BrokerWithUsers.Prefix };

    [Theory]
    [InlineData("alice")]
    [InlineData("operator")]
    public async Task Commands_and_queries_work_alike_over_HTTP_and_the_bus(string author)
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        using QuorateHttpClient http = Connect(cluster);
        await using QuorateClient client = author == "alice" ? http : new QuorateBusClient([broker.AddressOf("operator")], Prefixed);
        await cluster.UntilAsync("web", ServiceState.Disabled);
        string text = $"{(await http.GetConfigurationAsync()).Text}"
            .Replace("autostart=", "recovery=\"disable\" autostart=", StringComparison.Ordinal);

        await client.EnableAsync("web");
        ServiceView running = await client.WaitForHealthAsync("web", node: "n1");
        await client.FreezeAsync("web");
        var frozen = await Assert.ThrowsAsync<CommandFailedException>(() => client.RestartAsync("web"));
        await client.UnfreezeAsync("web");
        await client.LockAsync();
        await client.UnlockAsync();
        await client.UndrainAsync("n1");
        CommandResult tried = await client.ApplyConfigurationAsync(text, new() { AutoVersion = true, DryRun = true });
        CommandResult applied = await client.ApplyConfigurationAsync(text, new() { AutoVersion = true, IfVersion = 1 });
        RolloutView rollout = await http.WaitForRolloutAsync(applied);
        CommandResult disabled = await client.DisableAsync("web");
        var unknown = await Assert.ThrowsAsync<RequestRejectedException>(() => client.GetHealthAsync("wbe"));

        Assert.Equal((ServiceState.Started, ResultCode.Frozen, true), (running.State, frozen.Result.Code, unknown.IsNotFound));
        Assert.Equal((true, true, 2, true), (tried.Changed, applied.Changed, applied.Version, rollout.IsComplete));
        Assert.Empty(applied.Ignored.Concat(disabled.Ignored));
        Assert.Equal(ServiceHealth.Off, (await client.GetHealthAsync("web")).Health);
        Assert.Equal(2, (await client.GetClusterAsync()).ConfigurationVersion);
        Assert.Equal(ServiceState.Disabled, Assert.Single(await client.GetHistoryAsync("web", last: 1)).To);
        Assert.Equal("restart", Assert.Single(await http.GetOperationsAsync(new() { Result = ResultCode.Frozen })).Command);
        Assert.Equal([author], (await http.GetOperationsAsync()).Select(operation => operation.Author).Distinct());
        Assert.Equal(
            [nameof(CommandAnswered), nameof(MembershipChanged), nameof(ServiceTransitioned)],
            (await http.GetEventsAsync()).Where(entry => entry.Kind is "operation" or "membership" or "transition")
                .Select(entry => entry.ToMessage()?.GetType().Name).Distinct().Order());
    }

    [Fact]
    public async Task A_lost_broker_connection_repeats_no_command_and_loses_no_event_of_a_durable_queue()
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        using QuorateHttpClient http = Connect(cluster);
        using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2));
        Uri address = new(broker.AddressOf("operator"));
        await using Wire first = Wire.To(address);
        await using QuorateBusClient client = new([first.Through(address), address.AbsoluteUri], Prefixed);
        await cluster.UntilAsync("web", ServiceState.Disabled);
        await using EventSubscription<IEvent> durable = await client.SubscribeAsync<IEvent>("operator.client-test");
        await using EventSubscription<QuorumDissolved> temporary = await client.SubscribeAsync<QuorumDissolved>();

        // Without the broker's confirmation, the client cannot know that the command has arrived.
        first.DropsConfirms = true;
        Task<CommandResult> enabling = client.EnableAsync("web");
        await cluster.UntilAsync("web", ServiceState.Started);
        first.Cut();
        await http.DisableAsync("web");
        CommandResult enabled = await enabling;

        Assert.Equal(ResultCode.Success, enabled.Code);
        Assert.Equal(ServiceState.Disabled, (await client.GetServiceAsync("web")).State);
        Assert.Equal(
            [ServiceState.Starting, ServiceState.Started, ServiceState.Stopping, ServiceState.Disabled],
            await durable.ReadAllAsync(timeout.Token).OfType<ServiceTransitioned>().Select(change => change.To)
                .SkipWhile(state => state != ServiceState.Starting).Take(4).ToListAsync());
        await Assert.ThrowsAsync<ClusterUnavailableException>(async () => await temporary.ReadAllAsync(timeout.Token).ToListAsync());
    }

    [Fact]
    public async Task The_broker_refusals_are_typed_and_TLS_is_verified()
    {
        await using ClusterOfUsers cluster = await ClusterOfUsers.StartAsync(broker);
        using X509Certificate2 authority = X509CertificateLoader.LoadCertificateFromFile(broker.Certificate);
        BusOptions trusting = new() { Prefix = BrokerWithUsers.Prefix, CertificateAuthority = authority };
        await using QuorateBusClient observer = new([Encrypted("localhost")], trusting);
        await using QuorateBusClient otherHost =
            new([Encrypted("127.0.0.1")], new() { CertificateAuthority = authority, RetryTimeout = TimeSpan.Zero });
        await using QuorateBusClient distrusting = new([Encrypted("localhost")], new() { RetryTimeout = TimeSpan.Zero });
        await using QuorateBusClient wrongPassword = new([new UriBuilder(broker.AddressOf("observer")) { Password = "wrong" }.ToString()]);

        await Assert.ThrowsAsync<AccessDeniedException>(() => observer.EnableAsync("web"));
        await Assert.ThrowsAsync<AccessDeniedException>(() => observer.SubscribeAsync<IEvent>("operator.other"));
        await Assert.ThrowsAsync<AccessDeniedException>(() => wrongPassword.GetClusterAsync());
        await Assert.ThrowsAsync<ClusterUnavailableException>(() => otherHost.GetClusterAsync());
        await Assert.ThrowsAsync<ClusterUnavailableException>(() => distrusting.GetClusterAsync());

        Assert.Equal("test", (await observer.GetClusterAsync()).Name);
    }

    private static QuorateHttpClient Connect(ClusterOfUsers cluster)
    {
        using HttpClient alice = cluster.Connect(ApiRole.Operator, "alice");
        return new QuorateHttpClient([$"{alice.BaseAddress}"], new() { Token = alice.DefaultRequestHeaders.Authorization?.Parameter });
    }

    private string Encrypted(string host) =>
        new UriBuilder(broker.AddressOf("observer")) { Scheme = "amqps", Host = host, Port = broker.EncryptedPort }.Uri.AbsoluteUri;
}
