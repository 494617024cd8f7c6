using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Consumers;

/// <summary>The events for the running copies that a node has found, on request or in its periodic search.</summary>
internal static class CopyReports
{
    public static IEnumerable<(ServiceName, ServiceEvent)> EventsOf(CopiesSearched message) =>
        from finding in message.Findings
        select (finding.Service, (ServiceEvent)new ServiceEvent.CopySearched(message.Node, message.Incarnation, finding));

    /// <summary>The end of a round concerns every known copy, because a node that is offline cannot withdraw its report.</summary>
    public static async Task<IEnumerable<(ServiceName, ServiceEvent)>> FindStraysAsync(ISchedulerTransaction work, StraysSurveyed message)
    {
        StraySurvey survey = message.Survey;
        return from name in (survey is { Found.Count: > 0, Absent.Count: 0 } ? [] : await work.ReadAllAsync())
                   .Where(row => row.Record.Strays is not null).Select(row => row.Record.Name)
                   .Union(survey.Found.Select(copy => copy.Service))
               let found = survey.Found.FirstOrDefault(copy => copy.Service == name)
               select (name, (ServiceEvent)new ServiceEvent.StraySurveyed(
                   message.Node, message.Incarnation, found?.Resources ?? (survey.Absent.Contains(name) ? [] : null)));
    }
}
