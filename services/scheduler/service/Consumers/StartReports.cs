using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Core.Successors;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>Compares the prepared starts of a node with the rows that name it as successor (rule S18).</summary>
internal static class StartReports
{
    public static async Task<IEnumerable<(ServiceName, ServiceEvent)>> FindDifferencesAsync(
        ISchedulerTransaction work, StartsReported message)
    {
        PreparedStartReport report = message.Report;
        Dictionary<(ServiceName, long), StartState> states = [];
        Note(report.Prepared, StartState.Prepared);
        Note(report.Withdrawn, StartState.Withdrawn);
        Note(report.Taken, StartState.Taken);
        return
        [
            .. from row in await work.ReadWithSuccessorAsync(message.Node)
               let successor = row.Record.Successor
               where successor?.Incarnation == message.Incarnation
               let state = states.GetValueOrDefault((row.Record.Name, successor.Epoch))
               where state != StartState.Prepared || successor is not { IsPrepared: true, Withdrawal: null }
               select (row.Record.Name, new ServiceEvent.StartReported(message.Incarnation, report.Session, successor.Epoch, state)),
        ];

        void Note(IEnumerable<ReservedEpoch> starts, StartState state)
        {
            foreach (ReservedEpoch start in starts)
            {
                states[(start.Service, start.Epoch)] = state;
            }
        }
    }
}
