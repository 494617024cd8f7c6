using System.Collections.Concurrent;
using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Clones;

/// <summary>Adds the promotable clone <c>db</c> and its follower <c>address</c> to a configuration.</summary>
internal static class CloneConfiguration
{
    public const string Promotable = "db";

    private const string Actions = """
        <action name="status" depth="*" interval="2" timeout="2"/><action name="monitor" depth="*" interval="2" timeout="2"/>
        <action name="stop" timeout="2"/><action name="promote" timeout="2"/><action name="demote" timeout="2"/>
        """;

    private static readonly ConcurrentDictionary<string, ImmutableArray<ServiceDefinition>> Parsed = [];

    /// <summary>Some schedules also have a follower of the replicas, a plain clone with a follower, or an ordinary service.</summary>
    public static ClusterConfiguration Draw(World world, ClusterConfiguration plain)
    {
        Chance chance = world.Chance;
        string options = chance.OneOf(["", "", "notify='0'", "primary_domain='d1'", "on_stop_failure='fence'"]);
        string more = chance.OneOf(
        [
            "", "", Follower("reader", $"replica:{Promotable}", "soft"),
            $"<clone name='proxy'>{Resource("proxy")}</clone>{Follower("site", "clone:proxy", "hard")}",
        ]);
        return With(plain, Database(world, options, chance.OneOf(["hard", "hard", "soft"])) + more, plain.Services.Take(chance.Below(2)));
    }

    /// <summary>One clone, and a service. Either can have a service that needs it.</summary>
    public static ClusterConfiguration WithDependents(World world, ClusterConfiguration plain) => With(plain, string.Concat(
        world.Chance.PerThousand(250) ? Database(world, "", "hard")
            : $"<clone name='proxy'>{Resource("proxy")}</clone>{world.Chance.OneOf(["", Follower("site", "clone:proxy", "hard")])}",
        $"<service name='web' recovery='{world.Chance.OneOf(["restart", "restart", "relocate", "disable", "restart-from-failed"])}'>",
        $"{Resource("web")}</service>",
        world.Chance.OneOf(["", Follower("shop", "service:web", "hard")])), []);

    /// <summary>For scenarios: only the clone and a hard follower.</summary>
    public static ClusterConfiguration Fixed(World world, ClusterConfiguration plain) => With(plain, Database(world, "", "hard"), []);

    private static ClusterConfiguration With(ClusterConfiguration plain, string elements, IEnumerable<ServiceDefinition> kept) =>
        plain with { Services = [.. Parsed.GetOrAdd(elements, Parse), .. kept] };

    private static string Database(World world, string options, string mode) =>
        $"<clone name='{Promotable}' promotable='1' {options}>{Resource(Promotable)}</clone>"
        + Follower("address", $"primary:{Promotable}", world.Breaks(Mutation.FollowerStopsLast) ? "soft" : mode);

    private static string Follower(string name, string host, string mode) =>
        $"<service name='{name}' depend='{host}' depend_mode='{mode}'>{Resource(name)}</service>";

    private static string Resource(string name) => $"<ocf name='{name}-v1' agent='test:Thing'>{Actions}</ocf>";

    private static ImmutableArray<ServiceDefinition> Parse(string elements)
    {
        string nodes = string.Concat(Enumerable.Range(1, 3).Select(id => $"<clusternode name='n{id}' nodeid='{id}'/>"));
        ConfigurationResult read = ClusterConfigurationReader.Read(
            $"""
            <cluster name="simulated" config_version="1"><clusternodes>{nodes}</clusternodes><rm>
              <failoverdomains><failoverdomain name="d1"><failoverdomainnode name="n1"/></failoverdomain></failoverdomains>{elements}
            </rm></cluster>
            """, ResourceTypeCatalog.BuiltIn);
        return read.Configuration?.Services ?? throw new InvariantViolation(string.Join("; ", read.Problems));
    }
}
