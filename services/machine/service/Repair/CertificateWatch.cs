namespace Quorate.Machine.Service.Repair;

/// <summary>Restores damaged certificates. An engine does not start without its own, and replacing its data would not help.</summary>
internal static class CertificateWatch
{
    public static async Task CheckAsync(LocalMachine machine)
    {
        if (!machine.State.IsComplete || machine.Store.IsLocked("record") || machine.Store.IsLocked(EngineUnit.Lock))
        {
            return;
        }

        if (machine.Layout.Role.Engines().Select(engine => EngineAccounts.Files(engine, machine.Host.Read)[^1])
            .FirstOrDefault(copy => copy.Text.Length == 0 || copy.Text != machine.Host.Read(copy.Path)) is { } damaged)
        {
            machine.Host.Log(LogEvent.Repair, $"restoring the certificate {damaged.Path}");
            await machine.Store.RegenerateAsync();
        }
    }
}
