using System.Collections.Immutable;
using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Guard.Journal;
using Quorate.Hosting.Files;

namespace Quorate.Executor.Guard;

/// <summary>
/// The services' journals, in memory and on disk. Memory is changed first: an incarnation that ends while the disk is slow already
/// knows what might be about to start.
/// </summary>
internal sealed class ServiceJournal(IGuardDisk state)
{
    /// <summary>How long a start waits for its journal entry before it is refused.</summary>
    private static readonly TimeSpan RequiredWait = TimeSpan.FromSeconds(20);

    private readonly Lock _gate = new();
    private readonly IDiskWriter _disk = state.Writer;
    private readonly Dictionary<ServiceName, JournalEntry?> _lastWritten = [];
    private readonly Dictionary<ServiceName, JournalEntry> _entries = state.ReadJournal().ToDictionary(entry => entry.Service);

    public ImmutableArray<JournalEntry> Entries
    {
        get
        {
            lock (_gate)
            {
                return [.. _entries.Values.OrderBy(entry => entry.Service)];
            }
        }
    }

    public JournalEntry? Find(ServiceName service)
    {
        lock (_gate)
        {
            return _entries.GetValueOrDefault(service);
        }
    }

    /// <summary>Takes an entry into memory.</summary>
    public void Remember(JournalEntry entry)
    {
        lock (_gate)
        {
            _entries[entry.Service] = entry;
        }
    }

    /// <summary>Takes an entry out of memory again that could not be written; what was known before counts. One changed since stays.</summary>
    public void TakeBack(JournalEntry entry, JournalEntry? before)
    {
        lock (_gate)
        {
            if (!ReferenceEquals(_entries.GetValueOrDefault(entry.Service), entry))
            {
                return;
            }

            if (before is null)
            {
                _entries.Remove(entry.Service);
            }
            else
            {
                _entries[entry.Service] = before;
            }
        }

        QueueSave(entry.Service);
    }

    /// <summary>
    /// A resource's own stop returned 0. Its agent may be gone a moment later, with the file system that it lies on, and could not say so again.
    /// </summary>
    public void NoteStopped(ServiceName service, string resource)
    {
        lock (_gate)
        {
            if (_entries.GetValueOrDefault(service) is { } entry && !entry.Missing.Contains(resource))
            {
                _entries[service] = entry with { Missing = entry.Missing.Add(resource) };
            }
        }
    }

    /// <summary>The agent refused to start a resource that was not running.</summary>
    public void NoteUnstarted(ServiceName service, string resource)
    {
        lock (_gate)
        {
            if (_entries.GetValueOrDefault(service) is { } entry)
            {
                _entries[service] = UnstartedResources.With(entry, resource);
            }
        }
    }

    /// <summary>Replaces a known entry without waiting for the disk, which must not count against the stop deadline.</summary>
    public void Write(JournalEntry entry)
    {
        lock (_gate)
        {
            if (!_entries.ContainsKey(entry.Service))
            {
                return;
            }

            _entries[entry.Service] = entry;
        }

        QueueSave(entry.Service);
    }

    /// <summary>Writes a service's entry as it is in memory. Returns the failure, if any; the write is then retried.</summary>
    /// <remarks>An optional write is skipped if it would not change what the next guard does.</remarks>
    public Task<Exception?> SaveAsync(ServiceName service, bool isRequired) =>
        TrySaveInMemory(service) || (!isRequired && IsRecoverable(service))
            ? Task.FromResult<Exception?>(null)
            : SaveAsync(service, isRequired ? RequiredWait : DiskWriter.OptionalWait);

    /// <summary>Writes the incarnation. Returns the failure, if any; the write is then retried.</summary>
    public Exception? Save(IncarnationRecord record) =>
        _disk.Write("incarnation", () => state.WriteIncarnation(record), DiskWriter.OptionalWait);

    /// <summary>Forgets everything: the incarnation ended, proven.</summary>
    public void Clear()
    {
        ServiceName[] services;
        lock (_gate)
        {
            services = [.. _entries.Keys];
            _entries.Clear();
        }

        Array.ForEach(services, QueueSave);
        _disk.Drain();
    }

    /// <summary>Waits briefly for outstanding writes before the guard exits.</summary>
    public void Close() => _disk.Close();

    /// <summary>True where the resource cannot run here: nothing was begun, its agent was missing then and since, or it was stopped since.</summary>
    public static bool WasNeverStarted(JournalEntry entry, AgentInvocation invocation) =>
        entry.StartEpoch == 0 || entry.Missing.Contains(invocation.Resource);

    private static string KeyOf(ServiceName service) => $"journal/{service}";

    /// <summary>A boot may lose the entry before it is on disk. It also ends the service, as the fence of this node would.</summary>
    private bool TrySaveInMemory(ServiceName service)
    {
        lock (_gate)
        {
            if (_entries.GetValueOrDefault(service) is not { IsPrepared: true, IsStopProven: false } entry
                || !state.TryWriteJournalInMemory(entry))
            {
                return false;
            }
        }

        QueueSave(service);
        return true;
    }

    private bool IsRecoverable(ServiceName service)
    {
        lock (_gate)
        {
            return _disk.IsWritten(KeyOf(service)) && _lastWritten.GetValueOrDefault(service) is { } written
                && _entries.GetValueOrDefault(service) is { } entry && JournalRules.HaveSameRecovery(written, entry);
        }
    }

    private void QueueSave(ServiceName service) => _disk.Queue(KeyOf(service), () => BeginWrite(service));

    private Task<Exception?> SaveAsync(ServiceName service, TimeSpan timeout) =>
        _disk.WriteAsync(KeyOf(service), () => BeginWrite(service), timeout);

    /// <summary>Reads the entry only now, so that a delayed write cannot restore an older one.</summary>
    private Action? BeginWrite(ServiceName service)
    {
        JournalEntry? entry;
        lock (_gate)
        {
            entry = _lastWritten[service] = _entries.GetValueOrDefault(service);
            if (entry is not { IsStopProven: false })
            {
                // Under the lock, so that it cannot delete the entry of a start that begins now.
                state.DeleteJournalInMemory(service);
            }
        }

        if (entry is { IsStopProven: false })
        {
            return state.BeginJournal(entry);
        }

        // Only the next guard reads the files, to stop what may run. Deleting one also works on a full disk. It needs no flush: if a
        // power loss restores the file, the service is stopped once more.
        state.DeleteJournal(service);
        return null;
    }
}
