namespace Quorate.Machine.Core.Layout;

/// <summary>The only changes of cluster.conf that a node may ask for. Each concerns its own <c>clusternode</c>.</summary>
internal enum EntryEdit
{
    None,

    /// <summary>Without a vote.</summary>
    Add,
    GiveVote,
    Remove,
}
