using Quorate.Model.Configuration;
using Quorate.Tests.Simulation.Engine;

namespace Quorate.Tests.Simulation.Edits;

/// <summary>The first version of a configuration that will be edited. Its services have several resources.</summary>
internal static class EditedConfiguration
{
    /// <summary>Keeps the nodes and the guests, and draws two or three other services.</summary>
    public static ClusterConfiguration Draw(Chance chance, ClusterConfiguration plain)
    {
        Outline outline = new([.. Outline.Of(plain).Services.Where(service => service.IsGuest)]);
        for (int count = chance.Between(2, 3); count > 0; count--)
        {
            outline = outline.Add(new RandomEdit(chance, outline).NewService());
        }

        return outline.ToVersion(plain, plain.Version);
    }

    /// <summary>For scenarios: the first service has the addresses 10.0.0.1 and 10.0.0.2, and the second has 10.0.0.3.</summary>
    public static ClusterConfiguration Fixed(ClusterConfiguration plain) =>
        new Outline([new(plain.Services[0], ["ip:10.0.0.1", "ip:10.0.0.2"]), new(plain.Services[1], ["ip:10.0.0.3"])])
            .ToVersion(plain, plain.Version);
}
