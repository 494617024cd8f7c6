using Quorate.Model.Editing;

namespace Quorate.Tests.Unit.Editing;

public sealed class When_contents_are_compared
{
    [Theory]
    [InlineData("<?xml version='1.0'?>\n<cluster name=\"c\"><!-- x -->\n <a y='2' x='&#49;'></a>\n <b/></cluster>", true)]
    [InlineData("<cluster config_version='none' name='c'><a x='1' y='2'/><b/></cluster>", true)]
    [InlineData("<cluster name='c'><a x='1' y='3'/><b/></cluster>", false)]
    [InlineData("<cluster name='c'><a x='1' y='2' z=''/><b/></cluster>", false)]
    [InlineData("<cluster name='c'><b/><a x='1' y='2'/></cluster>", false)]
    [InlineData("<cluster name='c'><a x='1' y='2'><b/></a></cluster>", false)]
    [InlineData("<cluster name='c'><a x='1' y='2'/><b/>", false)]
    public void Only_elements_and_attributes_count(string text, bool isSame) => Assert.Equal(
        isSame, ConfigurationVersion.HaveSameContent("<cluster name='c' config_version='7'><a x='1' y='2'/><b/></cluster>", text));
}
