using Quorate.Model.Resources;

namespace Quorate.Tests.Unit.ExecutorService;

public sealed class When_a_request_check_is_edited
{
    [Fact]
    public void Every_attribute_but_the_name_withdraws_an_earlier_success()
    {
        string unedited = new RequestCheck(_ => null).Digest;

        IEnumerable<string> ignored = ResourceTypeCatalog.BuiltIn.Find(RequestCheck.Type)!.Parameters // It is built in.
            .Select(parameter => parameter.Name).Where(edited => new RequestCheck(name => name == edited ? "1" : null).Digest == unedited);

        Assert.Equal(["name"], ignored);
    }

    [Theory]
    [InlineData("0", 0)]
    [InlineData("30s", 180)]
    [InlineData("10m", 900)]
    public void The_start_period_bounds_the_start(string period, int seconds) =>
        Assert.Equal(seconds, new RequestCheck(name => name == "start_period" ? period : null).StartLimit.TotalSeconds);
}
