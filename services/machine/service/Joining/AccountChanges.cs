namespace Quorate.Machine.Service.Joining;

/// <summary>Changes the <see cref="EngineAccounts"/> of this server.</summary>
internal static class AccountChanges
{
    private static readonly GeneratedFile Grant = new(EngineAccounts.GrantFile, "granted\n");

    /// <summary>Gives a stopped engine its own user and key. The user postgres keeps its access, on which backups may depend.</summary>
    public static async Task SeparateAsync(EngineUnit engine, LocalMachine machine)
    {
        if (!EngineAccounts.IsShared(engine, machine.Host.Read))
        {
            return;
        }

        await machine.Store.UpdateAsync(async () =>
        {
            await machine.Store.WriteAsync([.. MachineLayout.When(engine == EngineUnit.Database, Grant), EngineAccounts.DropIn(engine)]);

            // A replaced file keeps its owner at first, and the former user must not see the new key.
            machine.Host.Delete(engine.CertificateCopy);
            return machine.Cluster;
        });
    }

    /// <summary><c>quorate database grant</c> and <c>revoke</c>.</summary>
    public static Task SetGrantAsync(bool isGranted, SetupSteps steps, LocalMachine machine)
    {
        SetupException.ThrowIfAny(
        [
            machine.Layout.Role.RunsDatabase ? null : $"{machine.Node} does not run the cluster database",
            !isGranted && EngineAccounts.IsShared(EngineUnit.Database, machine.Host.Read)
                ? "the database still runs as the user postgres; first run: quorate node refresh --restart" : null,
        ]);
        return steps.RunAsync($"{(isGranted ? "accept" : "refuse")} new connections of the user postgres on {machine.Node}", async () =>
        {
            machine.Host.Delete(Grant.Path);
            await machine.Store.WriteAsync(MachineLayout.When(isGranted, Grant));
            await machine.Store.RegenerateAsync();
            await machine.Units.ReloadAsync(EngineUnit.Database.Name);
        });
    }
}
