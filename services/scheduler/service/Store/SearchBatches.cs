using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Sagas;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Combines the searches and notices of many services, so that a node does not get a message for each service.</summary>
internal static class SearchBatches
{
    public static IEnumerable<(NodeName Node, Incarnation Incarnation, InspectNode Query)> Of(IReadOnlyList<ServiceSaga> sagas) =>
    [
        .. from search in sagas.SelectMany(saga => saga.Effects).OfType<Effect.Search>()
           group search.Service by (search.Node, search.Incarnation, search.ConfigurationDigest) into batch
           let request = new SearchRequest { ConfigurationDigest = batch.Key.ConfigurationDigest, Services = [.. batch] }
           select (batch.Key.Node, batch.Key.Incarnation, Carriers.Wrap(new SearchForCopies { Search = request })),
        .. from stop in sagas.SelectMany(saga => saga.Effects).OfType<Effect.StopStray>()
           group stop.Service by (stop.Node, stop.Incarnation) into batch
           select (batch.Key.Node, batch.Key.Incarnation, Carriers.Wrap(new StopCopies { Services = [.. batch] })),
        .. from freeze in sagas.SelectMany(saga => saga.Effects.OfType<Effect.AnnounceFreeze>().TakeLast(1))
           group freeze by (freeze.Node, freeze.Incarnation) into batch
           let names = batch.ToLookup(one => one.IsFrozen, one => one.Service)
           select (batch.Key.Node, batch.Key.Incarnation,
               Carriers.Wrap(new FreezesChanged { Frozen = [.. names[true]], Unfrozen = [.. names[false]] })),
    ];
}
