using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Service.Guard;
using Quorate.Executor.Service.Sessions;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Clones;

/// <summary>Posts this node's notifications, and runs <c>notify</c> for those of all nodes.</summary>
/// <remarks>A confirmation is stored after the writes of the notified agent, so the acting node sees those writes before it acts.</remarks>
/// <param name="exchange">Carries notices and confirmations.</param>
/// <param name="findInstance">Returns the service and the monitor of a resource's instance on this node, by the resource's id.</param>
/// <param name="guard">Runs the agent.</param>
/// <param name="logger">Gets the failures.</param>
internal sealed class CloneNotices(
    AttributeExchange exchange, Func<string, (ServiceName Service, AgentInvocation Monitor)?> findInstance,
    GuardClient guard, ILogger logger)
{
    private const long NotifyTimeoutMilliseconds = 90_000;

    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(NotifyTimeoutMilliseconds + 10_000);

    /// <summary>Notifies all instances on online nodes. False if one did not confirm in time, or the schedulers do not respond.</summary>
    public async Task<bool> PostAsync(Notice notice, CancellationToken cancellation)
    {
        string key = exchange.NewKey();
        exchange.Update(attributes => attributes.WriteOwn(Notice.Posted + key, notice.Format()));
        try
        {
            if (await exchange.WaitAsync(view => view.IsConfirmed && !notice.Awaited(view, key).Any(), WaitMax, cancellation))
            {
                return true;
            }

            logger.NotificationFailed(NameOf(notice), notice.Id,
                $"not confirmed by {string.Join(", ", notice.Awaited(exchange.View, key))}");
            return false;
        }
        finally
        {
            exchange.Update(attributes => attributes.WriteOwn(Notice.Posted + key, null));
        }
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        // An earlier executor of this incarnation may have left notices for which nobody waits.
        exchange.Update(attributes => Keys(attributes, Notice.Posted, attributes.Node)
            .Aggregate(attributes, (next, key) => next.WriteOwn(Notice.Posted + key, null)));
        Dictionary<string, Task> running = [];
        while (true)
        {
            Task changed = exchange.Changed;
            LocalAttributes view = exchange.View;
            Dictionary<string, Notice?> posted = view.Online.SelectMany(
                node => Keys(view, Notice.Posted, node), (node, key) => (key, Notice.Parse(view.ValueOf(node, Notice.Posted + key) ?? "")))
                .ToDictionary();
            foreach ((string key, Notice? notice) in posted.Where(pair => !running.ContainsKey(pair.Key)))
            {
                if (notice is not null && notice.Awaited(view, key).Contains(view.Node))
                {
                    running[key] = Background.RunAsync(() => RespondAsync(key, notice, cancellation).SettleAsync());
                }
            }

            running = running.Where(pair => posted.ContainsKey(pair.Key) || !pair.Value.IsCompleted).ToDictionary();
            if (Keys(view, Notice.Seen, view.Node).Where(key => !posted.ContainsKey(key)).ToList() is [_, ..] finished)
            {
                exchange.Update(attributes => finished.Aggregate(attributes, (next, key) => next.WriteOwn(Notice.Seen + key, null)));
                changed = exchange.View == view ? exchange.Changed : Task.CompletedTask;
            }

            await changed.WaitAsync(cancellation);
        }
    }

    private static IEnumerable<string> Keys(LocalAttributes attributes, string prefix, NodeName node) =>
        from NodeAttributeValue attribute in attributes.All
        where attribute.Node == node && attribute.Name.StartsWith(prefix, StringComparison.Ordinal)
        select attribute.Name[prefix.Length..];

    private static string NameOf(Notice notice) => $"{notice.Variables.GetValueOrDefault("type")}-{notice.Variables["operation"]}";

    /// <summary>As in Pacemaker, a failed notification fails nothing.</summary>
    private async Task RespondAsync(string key, Notice notice, CancellationToken cancellation)
    {
        if (notice.Variables["operation"] == "promote")
        {
            exchange.Update(attributes => attributes.WriteOwn(Notice.FailedPrimary + notice.Id, null));
        }

        LocalAttributes view = exchange.View;
        if (findInstance(notice.Id) is var (service, monitor)
            && (notice.IsForStarting || view.StateOf(view.Node, notice.Id) != InstanceStates.Starting))
        {
            AgentInvocation run = CloneRuns.With(CloneRuns.As(monitor, CloneRuns.Notify), notice.Variables);
            run = run with
            {
                TimeoutMilliseconds = NotifyTimeoutMilliseconds,
                Environment = run.Environment.SetItem(CloneRuns.MetaPrefix + "timeout", $"{NotifyTimeoutMilliseconds}"),
            };
            try
            {
                if (await guard.RunAsync(service, run, cancellation)
                    is { IsSuccess: false, ExitCode: not (int)OcfExitCode.Unimplemented } result)
                {
                    logger.NotificationFailed(NameOf(notice), notice.Id, AgentMeaning.Describe(run, result));
                }
            }
            catch (Exception failure) when (failure is GuardRefusedException or IOException)
            {
                logger.NotificationFailed(NameOf(notice), notice.Id, failure.Message);
            }
        }

        exchange.Update(attributes => attributes.WriteOwn(Notice.Seen + key, "1"));
    }
}
