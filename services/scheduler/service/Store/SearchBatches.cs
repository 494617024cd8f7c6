using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Sagas;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Combines the search requests of many services, so that a node gets one message and not one for each service.</summary>
internal static class SearchBatches
{
    private const string Id = "search";

    public static IEnumerable<(NodeName Node, Incarnation Incarnation, InspectNode Query)> Of(IReadOnlyList<ServiceSaga> sagas) =>
    [
        .. from search in sagas.SelectMany(saga => saga.Effects).OfType<Effect.Search>()
           group search.Service by (search.Node, search.Incarnation, search.ConfigurationDigest) into batch
           let request = new SearchRequest { ConfigurationDigest = batch.Key.ConfigurationDigest, Services = [.. batch] }
           select (batch.Key.Node, batch.Key.Incarnation, new InspectNode { Id = Id, Search = request }),
        .. from stop in sagas.SelectMany(saga => saga.Effects).OfType<Effect.StopStray>()
           group stop.Service by (stop.Node, stop.Incarnation) into batch
           select (batch.Key.Node, batch.Key.Incarnation, new InspectNode { Id = Id, Strays = [.. batch] }),
    ];
}
