using System.Text.Json.Nodes;
using Quorate.Hosting.Access;

namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>Creates and deletes the <see cref="BrokerAccounts"/>, in the private broker or in an existing one.</summary>
internal static class BrokerUsers
{
    /// <summary>Creates all users, and sets the permissions that this release needs.</summary>
    public static async Task ImportAsync(ClusterRecord cluster, LocalMachine machine)
    {
        byte[] definitions = BrokerDefinitions.Of(All(cluster), BrokerAccounts.VirtualHost(cluster), "");
        if (cluster.Broker is null)
        {
            await new RabbitCluster(machine).ImportAsync(definitions);
        }
        else if (cluster.RequireSecrets().Management is { } management)
        {
            await ExistingEngines.ManageAsync(management, HttpMethod.Post, "definitions", definitions, machine.Cancellation);
        }
    }

    /// <summary>Also closes the user's connections.</summary>
    public static async Task DeleteAsync(ClusterRecord cluster, string node, LocalMachine machine, BusParty party = BusParty.Executor)
    {
        string user = BrokerAccounts.Grant(cluster, party, node).User;
        if (cluster.Broker is null)
        {
            await new RabbitCluster(machine).DeleteUserAsync(user);
        }
        else if (cluster.RequireSecrets().Management is { } management)
        {
            await ExistingEngines.ManageAsync(
                management, HttpMethod.Delete, $"users/{Uri.EscapeDataString(user)}", null, machine.Cancellation);
        }
    }

    /// <summary>True if a broker's export has every user, with its password and permissions.</summary>
    public static bool AreIn(JsonNode export, ClusterRecord cluster) => All(cluster).All(user =>
        EngineApi.Items(export["permissions"]).Any(each => $"{each["user"]}" == user.Grant.User)
        && EngineApi.Items(export["users"]).Any(each =>
            $"{each["name"]}" == user.Grant.User && BrokerDefinitions.IsHashOf(user.Password, $"{each["password_hash"]}")));

    private static BrokerUser[] All(ClusterRecord cluster) =>
    [
        .. Enum.GetValues<BusParty>().Where(party => party != BusParty.Executor).Select(party => User(cluster, party, "")),
        .. BrokerAccounts.Nodes(cluster).Select(node => User(cluster, BusParty.Executor, node)),
    ];

    private static BrokerUser User(ClusterRecord cluster, BusParty party, string node) =>
        new(BrokerAccounts.Grant(cluster, party, node), BrokerAccounts.Password(cluster, party, node), "", "");
}
