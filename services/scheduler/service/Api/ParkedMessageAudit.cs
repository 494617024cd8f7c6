using Quorate.Contracts.Views;
using Quorate.Hosting.Outbox;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Records the replay or removal of parked messages as a command with its author.</summary>
internal sealed class ParkedMessageAudit(UnitOfWorkFactory units, CommandAudit audit)
{
    public const string Replay = "replay-parked";
    public const string Drop = "drop-parked";

    private const int MessagesNamedMax = 20;

    /// <summary>Records what was done, if anything. It cannot be cancelled, because the messages have already been moved.</summary>
    public Task RecordAsync(IReadOnlyList<ParkedMessageView> done, bool isReplay) => done.Count == 0
        ? Task.CompletedTask
        : units.Create().RunAsync((work, token) => RecordAsync(work, done, isReplay, token), CancellationToken.None);

    private async Task RecordAsync(UnitOfWork work, IReadOnlyList<ParkedMessageView> done, bool isReplay, CancellationToken ct)
    {
        string named = string.Join(", ", done.Take(MessagesNamedMax).Select(message => $"{message.Id} ({message.Type}, {message.Queue})"));
        string more = done.Count > MessagesNamedMax ? $" and {done.Count - MessagesNamedMax} more" : "";
        await audit.RecordAsync(work, isReplay ? Replay : Drop, $"{(isReplay ? "replayed" : "dropped")} {named}{more}", ct);
    }
}
