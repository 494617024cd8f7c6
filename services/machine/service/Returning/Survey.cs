using Quorate.Machine.Core.Pair;
using Quorate.Machine.Core.Returning;
using Quorate.Machine.Service.Pair;

namespace Quorate.Machine.Service.Returning;

/// <summary>One round of requests to the servers and the witness, including the servers that have not joined this founding.</summary>
/// <param name="Belonging">Has the responses.</param>
/// <param name="Newest">The newest record of this founding.</param>
internal sealed record Survey(Belonging Belonging, ClusterRecord Newest)
{
    /// <summary>For a machine that has accepted the connection.</summary>
    private static readonly TimeSpan ResponseTimeMax = TimeSpan.FromSeconds(20);

    /// <summary>A machine has accepted the connection, but has not responded in time.</summary>
    public bool HasSlowMachine { get; private init; }

    public static async Task<Survey> TakeAsync(LocalMachine machine, bool seeksNamesake = false)
    {
        ClusterRecord cluster = machine.Cluster;

        // A single server asks whichever machine has its name.
        string[] names =
            [.. cluster.WithWitness(cluster.Servers).Except([machine.Node, .. cluster.Vacancies]).DefaultIfEmpty(machine.Node)];
        Task<SetupResponse>[] requests = [.. names.Select(name => machine.Peers.AskAsync(name, ResponseTimeMax, seeksNamesake))];
        SetupResponse[] responses = [.. (await Task.WhenAll(requests.Select(request => request.OrNullAsync()))).OfType<SetupResponse>()];
        Belonging belonging = new(cluster, OwnFacts.Read(machine), [.. responses.Select(each => each.Facts).OfType<MachineFacts>()])
        {
            Foreign = [.. names.Where((_, index) => requests[index].Exception?.InnerException is SetupException { IsForeign: true })],

            // Read only if it can matter, so that a damaged file does not prevent the other checks.
            TermInPair = responses.Any(each => each.Facts?.Resumptions is [_, ..])
                ? machine.Store.Read<PairState>(PairMachine.StateFile)?.Term ?? 0 : 0,
        };
        return new(belonging, responses.Where(each => belonging.Fellows.Contains(each.Facts))
            .Aggregate(cluster, (newest, response) => response.Cluster?.Revision > newest.Revision ? response.Cluster : newest))
        {
            HasSlowMachine = requests.Any(request => request.Exception?.InnerException is TimeoutException),
        };
    }
}
