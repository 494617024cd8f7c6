using Quorate.Machine.Service.Host;

namespace Quorate.Tests.Unit.Setup;

public sealed class When_another_cluster_manager_is_installed : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-processes-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData("pacemakerd", "pid:[1]", "Pacemaker")]
    [InlineData("pacemaker-contr", "pid:[1]", "Pacemaker")]
    [InlineData("clurgmgrd", "pid:[1]", "rgmanager")]
    [InlineData("corosync", "pid:[1]", null)]
    [InlineData("pacemakerd", "pid:[2]", null)]
    public void Its_processes_on_this_machine_are_found(string name, string space, string? product)
    {
        Add("self", "quorate", "pid:[1]");
        Add("7", name, space);
        _directory.CreateSubdirectory("8");

        Assert.Equal(product, OtherClusters.Running(_directory.FullName).SingleOrDefault()?.Split(' ')[0]);
    }

    private void Add(string id, string name, string space)
    {
        DirectoryInfo spaces = _directory.CreateSubdirectory($"{id}/ns");
        File.WriteAllText(Path.Combine(spaces.Parent!.FullName, "comm"), $"{name}\n");
        File.CreateSymbolicLink(Path.Combine(spaces.FullName, "pid"), space);
    }
}
