namespace Quorate.Machine.Core.Repair;

/// <summary>
/// One founding of the broker cluster. Each has its own Erlang cookie, so brokers of different formations cannot connect.
/// </summary>
/// <param name="Number">0 for the cluster that init created.</param>
/// <param name="Founder">The server whose broker starts alone, and which the others join.</param>
internal sealed record BrokerFormation(long Number, string Founder)
{
    /// <summary>Chooses among the servers that ask for a new formation; null unless they are a majority.</summary>
    /// <remarks>
    /// The newest RabbitMQ is preferred, since all servers will have it. Equal servers take turns, in case one cannot found.
    /// </remarks>
    public BrokerFormation? Next(IReadOnlyList<(string Server, int Version)> requests, int servers)
    {
        if (requests.Count <= servers / 2)
        {
            return null;
        }

        int newest = requests.Max(request => request.Version);
        string[] candidates =
            [.. requests.Where(request => request.Version == newest).Select(request => request.Server).Order(StringComparer.Ordinal)];
        return new(Number + 1, candidates[(Array.IndexOf(candidates, Founder) + 1) % candidates.Length]);
    }
}
