using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Successors;

namespace Quorate.Tests.Unit.Executor;

[Trait("Rule", "S18")]
public sealed class When_a_start_is_prepared
{
    private static readonly PreparedStart Start = new()
    {
        Service = ServiceName.Parse("web"), Epoch = 6, Owner = new("a"), OwnerIncarnation = new("a-1"), ConfigurationDigest = "d",
        ConfigurationVersion = 1,
    };

    [Fact]
    public void It_stays_withdrawn_if_it_arrives_after_its_withdrawal() =>
        Assert.Empty(PreparedStarts.None.Without(Start.Service, 6).With(Start).All);

    [Fact]
    public void An_old_withdrawal_or_start_leaves_a_later_one()
    {
        PreparedStart later = Start with { Epoch = 8 };

        Assert.Equal([later], PreparedStarts.None.With(later).Without(Start.Service, 6).With(Start with { Epoch = 7 }).All.Values);
    }
}
