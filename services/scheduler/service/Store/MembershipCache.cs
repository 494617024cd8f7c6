using System.Text.Json;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Core;

namespace Quorate.Scheduler.Service.Store;

/// <summary>Avoids parsing the same stored membership for every event.</summary>
internal sealed class MembershipCache
{
    private volatile Entry? _last;

    public Entry? Parse(string? document) => document is null ? null
        : _last is { } last && last.Document == document ? last
        : JsonSerializer.Deserialize<MembershipChanged>(document, SchedulerJson.Options) is { } message
            ? _last = new Entry(document, message, MembershipView.From(message))
            : null;

    internal sealed record Entry(string Document, MembershipChanged Message, MembershipView View);
}
