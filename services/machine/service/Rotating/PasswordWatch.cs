using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Host;

namespace Quorate.Machine.Service.Rotating;

/// <summary>Gives this server's engines the passwords of a rotation. quorate-repair does so too, in case the command is lost.</summary>
internal sealed class PasswordWatch(LocalMachine machine)
{
    private string? _reloadedFor;
    private string? _importedFor;
    private string? _alteredFor;

    public static ServerProblem? Problem(ClusterRecord cluster) => cluster.Rotation == RotationStep.None ? null : new(
        "rotation", ServerProblem.Note, "A rotation is unfinished, so old secrets may still be valid", "Run on a server: quorate rotate");

    public async Task CheckAsync()
    {
        if (machine.Cluster is { Rotation: RotationStep.Switch, Secrets.Seed: var seed } cluster && cluster.IsServer(machine.Node))
        {
            await Task.WhenAll(cluster.UsesExistingDatabase ? Task.CompletedTask : AlterAsync(cluster, seed), ImportAsync(cluster, seed));
        }
    }

    private async Task ImportAsync(ClusterRecord cluster, string seed)
    {
        await (_importedFor == seed ? Task.CompletedTask : BrokerUsers.ImportAsync(cluster, machine));
        _importedFor = seed;
    }

    private async Task AlterAsync(ClusterRecord cluster, string seed)
    {
        if (_reloadedFor != seed)
        {
            await machine.Store.RegenerateAsync();
            await machine.Units.ReloadAsync(EngineUnit.Database.Name);
            _reloadedFor = seed;
        }

        // The commit must not wait for a standby, which may need the new password first.
        string local = DatabaseAccess.LocalConnection;
        bool isPrimary = await machine.QueryAsync(local, "SELECT pg_is_in_recovery()") is [[false]];
        if (isPrimary && _alteredFor != seed)
        {
            await machine.QueryAsync(local, "SET synchronous_commit = local" + string.Concat(
                DatabaseAccess.Users.Select(user => $"; ALTER ROLE {user} PASSWORD '{DatabaseAccess.Password(cluster, user)}'")));
        }

        _alteredFor = isPrimary ? seed : null;
    }
}
