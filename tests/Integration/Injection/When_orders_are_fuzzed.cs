using Microsoft.Extensions.Logging;
using Quorate.Contracts.V1;
using Quorate.Tests.Integration.Engines;
using Quorate.Tests.Integration.Quorum;

namespace Quorate.Tests.Integration.Injection;

/// <summary>
/// What <see cref="When_bodies_are_fuzzed"/> asks, of the quorum service. Its nodes are online and have no fence devices, so an order to fence one, or
/// to take it for fenced, is refused also where it is whole: whatever the seed, the cluster stays quorate.
/// </summary>
[Trait("Level", "2")]
public sealed class When_orders_are_fuzzed(RealEngines servers) : IClassFixture<RealEngines>
{
    private const int BetweenValid = 20;

    /// <summary>Maintenance is answered when the nodes have followed, or after half a minute.</summary>
    private const int StepMilliseconds = 1_000;

    private static readonly (string, string)[] Two = [("n1", "a"), ("n2", "b")];

    /// <summary>A drain needs a scheduler.</summary>
    private static readonly string[] Orders =
        ["UndrainNode", "FenceNode", "AcknowledgeFence", "SetMaintenance", "LockServices", "UnlockServices", "AcceptArbiter"];

    [Fact]
    public async Task Each_gets_an_answer_and_no_valid_order_is_lost()
    {
        (string Address, string Prefix) bus = (await servers.RabbitMqAsync(), $"t{Guid.NewGuid():N}"[..9] + ".");
        await using QuorumReplica replica = await QuorumReplica.StartAsync(database: await servers.NewPostgresDatabaseAsync(), bus: bus);
        await replica.PassUntilHeardAsync<QuorumFormed>(_ => true, Two);
        await using Outsider outsider = await Outsider.ConnectAsync(bus.Address, bus.Prefix);
        Mutant mutant = new(Mutant.Seed);
        Volley volley = new(outsider, () => replica.Logs.From(LogLevel.Warning));

        for (int index = 0; index < Mutant.Bodies; index++)
        {
            string id = $"f{index}";
            await (index % BetweenValid == 0
                ? volley.SendValidAsync(id, index % (2 * BetweenValid) == 0 ? "LockServices" : "UnlockServices", new { requestId = id })
                : volley.SendAsync(id, mutant.One(Orders), mutant.One(Mutant.ContentTypes), mutant.NextOrder(id)));
        }
        await volley.AnsweredAsync(() => replica.PassAsync(StepMilliseconds, Two));
        await volley.SendValidAsync("last", "UnlockServices", new { requestId = "last" });
        await volley.AnsweredAsync(() => replica.PassAsync(StepMilliseconds, Two));

        Assert.Empty(volley.Wrong);
        Assert.Empty(replica.Faults.Faults);
        await replica.PassUntilAsync(() => replica.Heard<MembershipChanged>()[^1] is { IsQuorate: true, IsLocked: false }, Two);
    }
}
