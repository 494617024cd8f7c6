using Quorate.Contracts.V1;
using Quorate.Executor.Core.Operations;
using Quorate.Model.Configuration;
using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.ExecutorService;

public sealed class When_a_fact_is_learned
{
    private static readonly IReadOnlyList<ResourceFact>? Known = Set(Set(null, "script:b", "x", "2"), "script:a", "x", "1");

    [Fact]
    public void It_changes_only_its_resource()
    {
        IReadOnlyList<ResourceFact>? facts = Set(Known, "script:a", "x", "3");

        Assert.Equal(("3", "2"), (ResourceFacts.Of(facts, "script:a")?["x"], ResourceFacts.Of(facts, "script:b")?["x"]));
    }

    [Fact]
    public void An_empty_value_removes_it() => Assert.Null(ResourceFacts.Of(Set(Known, "script:a", "x", ""), "script:a"));

    [Theory]
    [InlineData("x", "1")]
    [InlineData("y", "")]
    [InlineData("y", "a\0b")]
    [InlineData("a-name-that-is-longer-than-32-characters", "1")]
    public void A_known_or_unusable_one_changes_nothing(string name, string value) =>
        Assert.Same(Known, Set(Known, "script:a", name, value));

    [Fact]
    public void Size_and_number_are_bounded()
    {
        IReadOnlyList<ResourceFact>? one = Enumerable.Range(0, 20).Aggregate(Known, (facts, at) => Set(facts, "script:a", $"n{at}", "1"));
        IReadOnlyList<ResourceFact>? all = Enumerable.Range(0, 300).Aggregate(Known, (facts, at) => Set(facts, $"script:{at}", "x", "1"));

        Assert.Equal(ResourceFacts.PerResourceMax, ResourceFacts.Of(one, "script:a")?.Count);
        Assert.Equal(ResourceFacts.PerServiceMax, all?.Count);
        Assert.Same(Known, Set(Known, "script:a", "x", new string('v', ResourceFacts.ValueLengthMax + 1)));
    }

    [Fact]
    public void It_is_dropped_with_its_resource()
    {
        ResourceNode tree = ClusterConfigurationReader.Read(
            "<cluster name='c' config_version='1'><rm><service name='s'><script name='b' file='/b'/></service></rm></cluster>",
            ResourceTypeCatalog.BuiltIn).Configuration!.Services[0].Tree; // The text is well-formed.

        Assert.Equal("script:b", Assert.Single(ResourceFacts.Within(Known, tree) ?? []).Resource);
    }

    private static IReadOnlyList<ResourceFact>? Set(IReadOnlyList<ResourceFact>? facts, string resource, string name, string value) =>
        ResourceFacts.Merge(facts, resource, [new(name, value)]);
}
