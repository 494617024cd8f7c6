namespace Quorate.Machine.Core.Brokers;

/// <summary>The definitions of one broker and those in the cluster database, by key.</summary>
/// <param name="Own">In the broker.</param>
/// <param name="Stored">In the database. Null marks a deleted one; a missing key, as after a restore, deletes nothing.</param>
internal sealed record DefinitionCopies(Dictionary<string, Definition> Own, Dictionary<string, Definition?> Stored)
{
    /// <summary>The keys to copy from the broker to the database, and those to copy the other way.</summary>
    /// <param name="before">After the last comparison. Null if the broker has restarted since, and so may have lost changes.</param>
    /// <param name="isStandby">No client uses the broker.</param>
    public (string[] ToStore, string[] ToApply) Compare(DefinitionCopies? before, bool isStandby)
    {
        string[] differing = [.. Own.Keys.Union(Stored.Keys).Where(key => Own.GetValueOrDefault(key) != Stored.GetValueOrDefault(key))];

        // Versions of RabbitMQ export an object differently, so a difference counts only after a change.
        bool IsEdited(string key) => before is not null && before.Own.GetValueOrDefault(key) != Own.GetValueOrDefault(key);
        bool IsSettled(string key) => !IsEdited(key) && Own.ContainsKey(key) && Stored[key] is { } stored
            && before?.Stored.GetValueOrDefault(key) == stored;

        // The active broker never loses a queue that a client may use. On a standby, a queue can expire by a policy.
        bool IsOwnNewer(string key) => !Stored.TryGetValue(key, out Definition? stored)
            || ((Own.GetValueOrDefault(key) ?? stored) is { IsTopology: true }
                ? !isStandby && (Own.ContainsKey(key) || IsEdited(key)) : IsEdited(key));

        return ([.. differing.Where(IsOwnNewer)], [.. differing.Where(key => !IsOwnNewer(key) && !IsSettled(key))]);
    }

    /// <summary>What the broker must delete before it imports these keys, dependent objects first.</summary>
    public IEnumerable<Definition> Obsolete(string[] toApply) =>
        toApply.Where(key => Own.ContainsKey(key) && Stored[key] is null or { IsTopology: true })
            .Select(key => Own[key]).OrderByDescending(each => each.Rank);

    /// <summary>What the broker must import for these keys. A deletion can take other bindings with it, so a standby imports all.</summary>
    public IEnumerable<Definition> Wanted(string[] toApply) => Definition.WithParents(Stored.Values.OfType<Definition>())
        .Where(entry => toApply.Contains(entry.Key) || (entry.Value.IsTopology && Obsolete(toApply).Any(each => each.IsTopology)))
        .Select(entry => entry.Value);
}
