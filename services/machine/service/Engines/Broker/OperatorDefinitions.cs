using System.Text.Json.Nodes;
using Quorate.Machine.Core.Layout;

namespace Quorate.Machine.Service.Engines.Broker;

/// <summary>A copy of the users, permissions and policies that operators added to the brokers, for a new formation.</summary>
internal static class OperatorDefinitions
{
    public const string Copy = $"{MachinePaths.SetupDirectory}/broker-definitions.json";

    private static readonly (string Section, string? UserField)[] Sections =
    [
        ("vhosts", null), ("users", "name"), ("permissions", "user"), ("topic_permissions", "user"),
        ("policies", null), ("parameters", null),
    ];

    /// <summary>Selects from an export. Null if that is of an empty broker, which must not replace the copy.</summary>
    /// <remarks>Quorate's own users are left out, so that a removed node's user does not return.</remarks>
    public static JsonObject? Select(JsonNode export)
    {
        if (!EngineApi.Items(export["users"]).Any(user => BrokerAccounts.IsGenerated((string?)user["name"])))
        {
            return null;
        }

        JsonObject selected = [];
        foreach ((string section, string? field) in Sections)
        {
            var added = EngineApi.Items(export[section])
                .Where(item => field is null || !BrokerAccounts.IsGenerated((string?)item[field]));
            selected[section] = new JsonArray([.. added.Select(item => item.DeepClone())]);
        }

        return selected;
    }

    /// <summary>Keeps the previous copy if the broker is unavailable.</summary>
    public static async Task SaveAsync(LocalMachine machine)
    {
        if (await new RabbitCluster(machine).TryExportAsync() is { } export && Select(export) is { } selected)
        {
            await machine.Store.WriteAsync([new(Copy, selected.ToJsonString(), "root")]);
        }
    }

    public static async Task RestoreAsync(LocalMachine machine)
    {
        try
        {
            await (machine.Host.Exists(Copy)
                ? new RabbitCluster(machine).ImportAsync(await File.ReadAllBytesAsync(Copy)) : Task.CompletedTask);
        }
        catch (SetupException failure) when (failure.IsTransient)
        {
            // A policy that a newer RabbitMQ refuses must not leave the cluster without a broker.
            File.Move(Copy, $"{Copy}.refused", overwrite: true);
            machine.Host.Log(LogEvent.Warning, $"correct {Copy}.refused, and import it with quorate-rabbitmqctl: {failure.Message}");
        }
    }
}
