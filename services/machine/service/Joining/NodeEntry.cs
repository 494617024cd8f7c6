namespace Quorate.Machine.Service.Joining;

/// <summary>Edits one node's entry in cluster.conf. A node that is not a server has a server do it.</summary>
internal sealed class NodeEntry(string node, LocalMachine machine)
{
    public Task<string> ReadAsync() => EditAsync(EntryEdit.None);

    /// <summary>Returns the active configuration afterwards.</summary>
    public async Task<string> EditAsync(EntryEdit edit)
    {
        if (!machine.Cluster.IsServer(machine.Node))
        {
            return await Retry.GetAsync("a server", async () =>
                (await machine.Peers.SendToAnyAsync(SetupRequest.EditEntry, request => request with { Edit = edit })).Text, machine);
        }

        using RunningCluster running = new(machine);
        await (edit == EntryEdit.None ? Task.CompletedTask : running.EditAsync(text => edit switch
        {
            EntryEdit.Add => NodeList.Add(text, node),
            EntryEdit.GiveVote => NodeList.GiveVote(text, node),
            EntryEdit.Remove => NodeList.Remove(text, node),
            _ => throw new SetupException("this server does not support the edit; upgrade it"),
        }));
        return await running.ReadConfigurationAsync();
    }
}
