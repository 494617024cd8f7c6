using System.Data.Common;
using System.Globalization;
using System.Text;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Hosting.Bus;
using Quorate.Hosting.Database;
using Quorate.Hosting.Outbox;
using Quorate.Scheduler.Core.Clones;
using Quorate.Scheduler.Service.Configuration;
using Quorate.Scheduler.Service.Sagas;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>
/// Takes a command from HTTP: the row and the bus message commit together, so an accepted command is never lost and always
/// answered, whatever dies in between.
/// </summary>
internal sealed class CommandIntake(
    UnitOfWorkFactory units, IDatabase database, AnswerWaiters waiters, CommandAuthor author, ConfigurationHolder configuration,
    CloneCommands clones, SqlSchedulerStore store, ServiceTransitions transitions, BusConnection bus, TimeProvider time)
{
    /// <summary>
    /// Commands that may wait to be taken, in the outbox while the broker is away and in the queue; more are refused. Orders about nodes
    /// are counted by themselves: a flood of the others shall not keep an administrator from acknowledging a fence.
    /// </summary>
    public const int WaitingMax = 1_000;

    /// <summary>What the caller of one too many is told.</summary>
    public static readonly string TooManyWait =
        $"{WaitingMax} commands waiting: the broker may be unavailable or the schedulers overloaded. "
        + "This command was not accepted; try again later";

    /// <inheritdoc cref="OperationRow.Cluster"/>
    public const string Cluster = OperationRow.Cluster;

    /// <summary>The stored argument for <see cref="FenceNode.IsDrill"/>.</summary>
    public const string Drill = "drill";

    /// <summary>How often somebody who waits for an answer looks at the row.</summary>
    private static readonly TimeSpan RereadInterval = TimeSpan.FromSeconds(2);

    /// <summary>The longest request id, in characters.</summary>
    public const int RequestIdLengthMax = 200;

    /// <summary>True for an id that can be stored and read again: PostgreSQL keeps no NUL, and nobody can read control characters.</summary>
    public static bool IsUsable(string requestId) => requestId is { Length: > 0 and <= RequestIdLengthMax } && IsText(requestId);

    /// <summary>True without control characters and halves of characters.</summary>
    public static bool IsText(string text) => text.EnumerateRunes().All(rune => rune != Rune.ReplacementChar && !Rune.IsControl(rune));

    /// <summary>True when the stored command is this one; another one under the same request id is a mistake of the caller.</summary>
    public static bool IsSame(OperationRow stored, IServiceCommand command) =>
        stored.Service == command.Service.Value && stored.Command == ServiceCommands.NameOf(command)
        && stored.Node == ServiceCommands.NodeOf(command)?.Value && stored.Argument == ServiceCommands.ArgumentOf(command);

    /// <summary>What the caller of such a mistake is told.</summary>
    public static string UsedForAnother(OperationRow stored) =>
        $"requestId {stored.RequestId} was used for another command: {stored.Command} {(stored.Service.Length > 0 ? stored.Service : stored.Node ?? Cluster)}"
        + (stored is { Service.Length: > 0, Node: { } node } ? $", node {node}" : "")
        + (stored is { Incarnation: { } life, Node.Length: > 0 } ? $", incarnation {life}" : "");

    /// <summary>The caller's request id, or a new one if the caller gave none.</summary>
    public static string RequestIdOf(string? given) => string.IsNullOrEmpty(given) ? NewRequestId() : given;

    public static string NewRequestId() => Guid.NewGuid().ToString("N");

    /// <summary>Stores a command and sends it to the service's saga; a known request id is not sent again.</summary>
    /// <returns>The row; null when <see cref="WaitingMax"/> wait already, and nothing was stored.</returns>
    public Task<OperationRow?> AcceptAsync(IServiceCommand command, CancellationToken ct) =>
        AcceptAsync(RowOf(command, time.GetUtcNow()), ct);

    /// <summary>Stores a command about a node or the cluster, and publishes it; a known request id is not published again.</summary>
    /// <param name="order">The request id, the command and its arguments, as <see cref="MessageOf"/> reads them.</param>
    /// <param name="ct">Cancels the request.</param>
    public Task<OperationRow?> PassOnAsync(OperationRow order, CancellationToken ct) => AcceptAsync(Stamped(order), ct);

    /// <summary>The same in the caller's transaction, and with the caller's author, for a command about a node or one service.</summary>
    public async Task PublishAsync(UnitOfWork work, OperationRow order, CancellationToken ct)
    {
        if ((await OperationStore.AddAsync(work, Stamped(order), ct)).Operation == order.Operation)
        {
            (object message, string orderingKey) = MessageOf(order);
            await work.Outbox.PublishAsync(message, orderingKey);
        }
    }

    /// <summary>Accepts a command in the transaction of its message. Returns the stored row, or null if too many commands wait.</summary>
    public Task<OperationRow?> AcceptAsync(UnitOfWork work, OperationRow order, CancellationToken ct) =>
        StoreAsync(work, Stamped(order), mayDecide: false, ct);

    private OperationRow Stamped(OperationRow order)
    {
        order.Operation = Guid.NewGuid().ToString("N");
        order.State = OperationRow.Accepted;
        order.RequestedAt = time.GetUtcNow().ToUnixTimeMilliseconds();
        return order;
    }

    private async Task<OperationRow?> AcceptAsync(OperationRow wanted, CancellationToken ct)
    {
        try
        {
            return await StoreAsync(wanted, mayDecide: bus.IsReady, ct);
        }
        catch (DatabaseForgetsException)
        {
            // The consumer of the message retries until decisions are possible again.
            return await StoreAsync(wanted, mayDecide: false, ct);
        }
    }

    private Task<OperationRow?> StoreAsync(OperationRow wanted, bool mayDecide, CancellationToken ct) =>
        units.Create().RunAsync((work, token) => StoreAsync(work, wanted, mayDecide, token), ct);

    private async Task<OperationRow?> StoreAsync(UnitOfWork work, OperationRow wanted, bool mayDecide, CancellationToken ct)
    {
        (wanted.Author, wanted.ReportedLogin) = (author.Of(work), author.LoginOf(work));
        OperationRow? stored = await AddAsync(work, wanted, ct);
        if (stored?.Operation != wanted.Operation)
        {
            return stored;
        }
        if (!wanted.IsForQuorum && CloneCommand.Members(configuration.Current, new ServiceName(wanted.Service)).Length > 0)
        {
            await clones.BeginAsync(work, stored.RequestId, ct);
        }
        else
        {
            (object message, string orderingKey) = MessageOf(wanted);
            if (!mayDecide || !await transitions.TryDecideAtOnceAsync(store.Join(work, ct), message))
            {
                await work.Outbox.PublishAsync(message, orderingKey);
            }
        }
        return stored;
    }

    /// <summary>Waits for the answer of a command.</summary>
    /// <param name="requestId">The command.</param>
    /// <param name="patience">How long at most.</param>
    /// <param name="ct">The caller went away.</param>
    /// <returns>Null when the time was up first.</returns>
    public async Task<CommandAnswered?> AnswerAsync(string requestId, TimeSpan patience, CancellationToken ct)
    {
        TaskCompletionSource<CommandAnswered> waiter = waiters.Wait(requestId);
        try
        {
            // The row first: the answer may have come before this wait began.
            if (await ReadAsync(requestId, ct) is { } early)
            {
                return early;
            }
            long began = time.GetTimestamp();
            while (true)
            {
                TimeSpan left = patience - time.GetElapsedTime(began);
                bool isLast = left <= RereadInterval;
                if (await AnnouncedAsync(waiter, isLast ? left : RereadInterval, ct) is { } announced)
                {
                    return announced;
                }
                CommandAnswered? answer = await RereadAsync(requestId, isLast, ct);
                if (answer is not null || isLast)
                {
                    return answer;
                }
            }
        }
        finally
        {
            waiters.Forget(requestId, waiter);
        }
    }

    private async Task<CommandAnswered?> AnnouncedAsync(TaskCompletionSource<CommandAnswered> waiter, TimeSpan patience, CancellationToken ct)
    {
        try
        {
            return await waiter.Task.WaitAsync(patience > TimeSpan.Zero ? patience : TimeSpan.Zero, time, ct);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    /// <summary>The row, in case the announcement was lost: what is published while this replica has no queue is lost to it.</summary>
    private async Task<CommandAnswered?> RereadAsync(string requestId, bool isLast, CancellationToken ct)
    {
        try
        {
            return await ReadAsync(requestId, ct);
        }
        catch (Exception failure) when (!isLast && (failure is DbException or TimeoutException))
        {
            // The database is away: the announcement may come nevertheless, and the last look says so if it does not.
            return null;
        }
    }

    /// <summary>The row of a command nobody has seen yet.</summary>
    public static OperationRow RowOf(IServiceCommand command, DateTimeOffset now) => new()
    {
        RequestId = command.RequestId,
        Operation = Guid.NewGuid().ToString("N"),
        Service = command.Service.Value,
        Command = ServiceCommands.NameOf(command),
        Node = ServiceCommands.NodeOf(command)?.Value,
        Argument = ServiceCommands.ArgumentOf(command),
        State = OperationRow.Accepted,
        RequestedAt = now.ToUnixTimeMilliseconds(),
    };

    private static async Task<OperationRow?> AddAsync(UnitOfWork work, OperationRow wanted, CancellationToken ct) =>
        await OperationStore.HasRoomAsync(work, wanted, WaitingMax, ct) ? await OperationStore.AddAsync(work, wanted, ct) : null;

    private async Task<CommandAnswered?> ReadAsync(string requestId, CancellationToken ct)
    {
        await using DbConnection connection = await database.OpenAsync(ct);
        CommandAnswered? answer = OperationStore.AnswerIn(await OperationStore.ReadAsync(connection, requestId, ct));
        if (answer is not null)
        {
            // The result may come from a commit that the standby did not confirm (rule S14).
            await database.AwaitReplicationAsync(connection, ct);
        }
        return answer;
    }

    /// <summary>The bus message of a stored command, and its key in the outbox.</summary>
    public static (object Message, string OrderingKey) MessageOf(OperationRow row)
    {
        string id = row.RequestId;
        NodeName? target = row.Node is null ? null : new NodeName(row.Node);
        Incarnation? incarnation = row.Incarnation is { } named ? new Incarnation(named) : null;
        return (row.Command, target) switch
        {
            _ when !row.IsForQuorum =>
                (ServiceCommands.Message(row.Command, id, new ServiceName(row.Service), target, row.Argument), row.Service),
            (OrderName.MaintenanceOn, _) => (new SetMaintenance { RequestId = id, IsOn = true }, Cluster),
            (OrderName.MaintenanceOff, _) => (new SetMaintenance { RequestId = id, IsOn = false }, Cluster),
            (OrderName.Lock, _) => (new LockServices { RequestId = id }, Cluster),
            (OrderName.Unlock, _) => (new UnlockServices { RequestId = id }, Cluster),
            (OrderName.AcceptArbiter, _) when int.TryParse(row.Incarnation, NumberStyles.None, CultureInfo.InvariantCulture, out int era) =>
                (new AcceptArbiter { RequestId = id, Era = era }, OrderName.AcceptArbiter),
            (OrderName.Drain, { } node) =>
                (new DrainNode { RequestId = id, Node = node, AllowsRestart = row.AllowsRestart != 0 }, node.Value),
            (OrderName.Undrain, { } node) => (new UndrainNode { RequestId = id, Node = node }, node.Value),
            (OrderName.Fence, { } node) => (
                new FenceNode
                {
                    RequestId = id, Node = node, Incarnation = incarnation, IsForced = row.AllowsRestart != 0,
                    IsDrill = row.Argument == Drill ? true : null,
                },
                node.Value),
            (OrderName.AcknowledgeFence, { } node) =>
                (new AcknowledgeFence { RequestId = id, Node = node, Incarnation = incarnation }, node.Value),
            _ => throw new ArgumentOutOfRangeException(nameof(row), row.Command, "not a command about a node or the cluster"),
        };
    }
}
