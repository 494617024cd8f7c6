using Quorate.Cli.Import;
using static Quorate.Tests.Unit.Import.ImportedCib;

namespace Quorate.Tests.Unit.Import;

public sealed class When_guests_are_imported
{
    private const string Agent = "ocf:heartbeat:VirtualDomain";

    [Theory]
    [InlineData("", "migration_uri=qemu://%s/system")]
    [InlineData("migration_transport=ssh migration_user=kvm", "migration_uri=qemu+ssh://kvm@%s/system")]
    [InlineData("migration_network_suffix=-fast", "migration_mapping=a:a-fast,b:b-fast,c:c-fast")]
    [InlineData("migrateuri=tcp://%n", "migrate_options=--migrateuri=tcp://%n")]
    public void One_that_may_migrate_becomes_a_vm(string parameters, string expected)
    {
        ImportedCib cib =
            Of(Primitive("g", Agent, $"config=/g.xml {parameters}", "allow-migrate=true", "<op name='migrate_to' timeout='10min'/>"));

        Assert.Contains(expected, Describe(cib.Find("vm", "g")));
        Assert.Equal("timeout=600s", Describe(cib.Find("action", "migrate")));
        Assert.Empty(cib.Ids(FindingKind.Difference));
    }

    [Fact]
    public void Several_on_one_file_system_follow_it_as_separate_services()
    {
        string[] guests = ["one", "two"];
        ImportedCib cib = Of(
            Primitive("pool") + string.Concat(guests.Select(id => Primitive(id, Agent, $"config=/{id}.xml"))),
            string.Concat(guests.Select(id => $"<rsc_colocation id='c-{id}' rsc='{id}' with-rsc='pool' score='INFINITY'/>")));

        Assert.All(guests, id => Assert.Equal([id], cib.Resources(id)));
        Assert.Equal(["b", "b", "b"], cib.Place("a", cib.Place("", [], ""), "").Values.Select(node => node.Value));
    }

    [Fact]
    public void After_the_loss_of_any_node_the_two_most_important_run_apart()
    {
        ImportedCib cib = OfCase("kvm-guests");

        Assert.All(["alder", "birch", "cedar"], down =>
        {
            var guests = cib.Place(down, cib.Place("", [], ""), "").Where(owner => owner.Key.Type == "vm").ToList();
            Assert.Equal(["erp", "mail"], guests.DistinctBy(owner => owner.Value).Select(owner => owner.Key.Name).Order());
            Assert.Equal(2, guests.Count);
        });
    }
}
