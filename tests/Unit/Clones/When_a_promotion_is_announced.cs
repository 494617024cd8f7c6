using Quorate.Executor.Core.Clones;

namespace Quorate.Tests.Unit.Clones;

public sealed class When_a_promotion_is_announced
{
    [Theory]
    [InlineData(null, "", "a")]
    [InlineData("1", "a", "")]
    public void Only_a_primary_that_is_recovered_is_listed_as_promoted_before(string? hasFailed, string promoted, string unpromoted)
    {
        LocalAttributes attributes =
            LocalAttributes.Empty(new("a")).WithState("pg", InstanceStates.Started).WriteOwn(Notice.FailedPrimary + "pg", hasFailed);

        var variables = Notice.Before(attributes, "pg", "promote").Variables;

        Assert.Equal(("a", promoted, unpromoted), (variables["promote_uname"], variables["master_uname"], variables["slave_uname"]));
    }
}
