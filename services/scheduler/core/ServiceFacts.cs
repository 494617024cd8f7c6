using System.Globalization;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Resources;
using Quorate.Scheduler.Core.Workflows;

namespace Quorate.Scheduler.Core;

/// <summary>Keeps <see cref="ServiceRecord.Facts"/> equal to the owner's. A report without facts, as from 0.5.0, changes nothing.</summary>
internal static class ServiceFacts
{
    /// <summary>True if a report of the current owner changes the facts. An earlier epoch may belong to an earlier run.</summary>
    public static bool IsNews(ServiceRecord record, Incarnation reporter, long epoch, IReadOnlyList<ResourceFact>? reported) =>
        reported is not null && record.OwnerIncarnation == reporter && epoch >= record.Epoch && !reported.SequenceEqual(record.Facts ?? []);

    public static void Note(Draft draft, Incarnation reporter, long epoch, IReadOnlyList<ResourceFact>? reported)
    {
        if (reported is null || !IsNews(draft.Next, reporter, epoch, reported))
        {
            return;
        }

        draft.Next = draft.Next with { Facts = reported is [] ? null : reported };
        if (!reported.Any(fact => RequestCheck.IsLabel(fact.Resource) && fact.Name == RequestCheck.FailingFact))
        {
            FailingCheckWorkflow.End(draft);
        }
    }

    /// <summary>A service that was removed and is configured again begins without facts.</summary>
    public static IReadOnlyList<ResourceFact>? Kept(ServiceRecord record) => record.IsRemoved ? null : record.Facts;

    /// <inheritdoc cref="Contracts.Views.ServiceView.InterruptedRunAt"/>
    public static DateTimeOffset? InterruptedRunAt(ServiceRecord record) => Kept(record)?.Where(fact => fact.Name == JobFacts.Interrupted)
        .Max(fact => DateTimeOffset.TryParse(fact.Value, CultureInfo.InvariantCulture, out DateTimeOffset at) ? at : (DateTimeOffset?)null);
}
