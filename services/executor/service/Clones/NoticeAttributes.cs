using Quorate.Contracts;
using Quorate.Executor.Core.Clones;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Service.Clones;

/// <summary>
/// Exchanges notices as attributes, while a node has not yet connected its queue for <see cref="NoticeMessages"/>.
/// </summary>
internal sealed class NoticeAttributes(AttributeExchange exchange, NoticeQueue queue)
{
    /// <summary>Followed by a unique key: the resource and the variables, separated by tabs.</summary>
    private const string Posted = "#notice.";

    /// <summary>Followed by the same key: the node's agent has been notified.</summary>
    private const string Seen = "#seen.";

    /// <summary>Returns the peers that have not confirmed in time. A request for a check is not sent this way.</summary>
    public async Task<NodeName[]> SendAsync(Notice notice, TimeSpan timeout, CancellationToken cancellation)
    {
        if (notice.IsCheck)
        {
            return [];
        }

        string key = exchange.NewKey();
        NodeName[] Awaited(LocalAttributes view) => [.. view.Peers(notice.Id).Where(node => view.ValueOf(node, Seen + key) is null)];
        exchange.Update(attributes => attributes.WriteOwn(Posted + key, string.Join('\t', notice.Lines.Prepend(notice.Id))));
        try
        {
            await exchange.WaitAsync(view => Awaited(view).Length == 0, timeout, cancellation);
            return Awaited(exchange.View);
        }
        finally
        {
            exchange.Update(attributes => attributes.WriteOwn(Posted + key, null));
        }
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        // An earlier executor of this incarnation may have left notices for which nobody waits.
        exchange.Update(attributes => Keys(attributes, Posted, attributes.Node)
            .Aggregate(attributes, (next, key) => next.WriteOwn(Posted + key, null)));
        Dictionary<string, Task> running = [];
        while (true)
        {
            Task changed = exchange.Changed;
            LocalAttributes view = exchange.View;
            Dictionary<string, string[]> posted = view.Online.Except([view.Node])
                .SelectMany(node => Keys(view, Posted, node), (node, key) => (key, (view.ValueOf(node, Posted + key) ?? "").Split('\t')))
                .ToDictionary();
            foreach ((string key, string[] lines) in posted.Where(pair => !running.ContainsKey(pair.Key)))
            {
                if (view.StateOf(view.Node, lines[0]) is not null && view.ValueOf(view.Node, Seen + key) is null)
                {
                    running[key] = Background.RunAsync(async () =>
                    {
                        await queue.DeliverAsync(Notice.Parse(lines[0], lines[1..]), cancellation);
                        exchange.Update(attributes => attributes.WriteOwn(Seen + key, "1"));
                    });
                }
            }

            running = running.Where(pair => posted.ContainsKey(pair.Key) || !pair.Value.IsCompleted).ToDictionary();
            if (Keys(view, Seen, view.Node).Where(key => !posted.ContainsKey(key)).ToList() is [_, ..] finished)
            {
                exchange.Update(attributes => finished.Aggregate(attributes, (next, key) => next.WriteOwn(Seen + key, null)));
                changed = exchange.View == view ? exchange.Changed : Task.CompletedTask;
            }

            await changed.WaitAsync(cancellation);
        }
    }

    private static IEnumerable<string> Keys(LocalAttributes attributes, string prefix, NodeName node) =>
        from attribute in attributes.All
        where attribute.Node == node && attribute.Name.StartsWith(prefix, StringComparison.Ordinal)
        select attribute.Name[prefix.Length..];
}
