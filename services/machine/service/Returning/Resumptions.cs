using Quorate.Machine.Core;
using Quorate.Machine.Core.Returning;

namespace Quorate.Machine.Service.Returning;

/// <summary>The file with this server's <see cref="Resumption"/> entries.</summary>
internal sealed class Resumptions(LocalMachine machine)
{
    private const string File = $"{MachinePaths.SetupDirectory}/resumptions.json";
    private const int EntriesMax = 64;

    public Resumption[] Read() => machine.Store.Read<Resumption[]>(File) ?? [];

    public void Add(IEnumerable<string> without, CommitPosition from) =>
        Save([.. Read().Concat(without.Select(server => new Resumption(server, from, machine.Host.Time.GetUtcNow()))).Take(EntriesMax)]);

    public void KeepOnly(IEnumerable<string> servers) => Save([.. Read().Where(entry => servers.Contains(entry.Without))]);

    private void Save(Resumption[] entries)
    {
        if (!entries.SequenceEqual(Read()))
        {
            machine.Host.Write(new(File, MachineJson.Write(entries)));
        }
    }
}
