using Quorate.Contracts.V1;

namespace Quorate.Executor.Service.Standbys;

/// <summary>Some users and groups of this node. <c>getent</c> also knows those of a directory service.</summary>
/// <param name="Users">The id of each user that exists.</param>
/// <param name="Groups">The id of each group that exists.</param>
/// <param name="Memberships">The sorted names of each user's groups, including its primary group.</param>
internal sealed record NodeAccounts(
    Dictionary<string, string> Users, Dictionary<string, string> Groups, Dictionary<string, string> Memberships)
{
    public static async Task<NodeAccounts> FindAsync(IEnumerable<string> users, IEnumerable<string> groups, CancellationToken cancellation)
    {
        string[][] accounts = await EntriesAsync("passwd", users, cancellation);
        string further = await NodePrograms.QueryAsync(["getent", "initgroups"], accounts.Select(user => user[0]), cancellation);
        ILookup<string, string> ids = (
            from line in further.Split('\n')
            let words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            from id in words.Skip(1)
            select (User: words[0], Id: id))
            .Concat(accounts.Select(user => (User: user[0], Id: user[3]))).ToLookup(pair => pair.User, pair => pair.Id);
        Func<string, string> nameOf = await NamesAsync("group", ids.SelectMany(own => own), cancellation);
        return new(
            IdsIn(accounts), IdsIn(await EntriesAsync("group", groups, cancellation)),
            ids.ToDictionary(own => own.Key, own => string.Join(", ", own.Select(nameOf).Distinct().Order(StringComparer.Ordinal))));
    }

    /// <summary>Replaces the ids in each <see cref="DependencyDigest.Owner"/> by names, which installations have in common.</summary>
    public static async Task<DependencyDigest[]> NameOwnersAsync(DependencyDigest[] found, CancellationToken cancellation)
    {
        string[][] owners = [.. found.Select(file => file.Owner).OfType<string>().Distinct().Select(owner => owner.Split(':'))];
        Func<string, string> user = await NamesAsync("passwd", owners.Select(owner => owner[0]), cancellation);
        Func<string, string> group = await NamesAsync("group", owners.Select(owner => owner[1]), cancellation);
        return Array.ConvertAll(
            found, file => file.Owner?.Split(':') is [var uid, var gid] ? file with { Owner = $"{user(uid)}:{group(gid)}" } : file);
    }

    private static Dictionary<string, string> IdsIn(string[][] entries) =>
        entries.DistinctBy(entry => entry[0]).ToDictionary(entry => entry[0], entry => entry[2]);

    /// <summary>Most files belong to root, which needs no query.</summary>
    private static async Task<Func<string, string>> NamesAsync(string database, IEnumerable<string> ids, CancellationToken cancellation)
    {
        ILookup<string, string> names =
            (await EntriesAsync(database, ids.Where(id => id != "0"), cancellation)).ToLookup(entry => entry[2], entry => entry[0]);
        return id => id == "0" ? "root" : names[id].FirstOrDefault(id);
    }

    private static async Task<string[][]> EntriesAsync(string database, IEnumerable<string> keys, CancellationToken cancellation) =>
    [
        .. (await NodePrograms.QueryAsync(["getent", database], keys, cancellation)).Split('\n').Select(line => line.Split(':'))
            .Where(fields => fields.Length > 3),
    ];
}
