using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Quorate.Contracts;
using Quorate.Model.Fencing;

namespace Quorate.Executor.Service.Fencing;

/// <summary>The devices that this incarnation has unfenced, kept in a file so that a restarted executor does not repeat them.</summary>
internal sealed class UnfenceRecord
{
    private readonly string _file;
    private readonly Incarnation _incarnation;
    private readonly ILogger _logger;
    private volatile ImmutableHashSet<string> _done = [];

    public UnfenceRecord(string stateDirectory, Incarnation incarnation, ILogger logger)
    {
        (_file, _incarnation, _logger) = (Path.Combine(stateDirectory, "unfenced"), incarnation, logger);
        Access(() => _done = File.Exists(_file) ? [.. File.ReadLines(_file)] : []);
    }

    public bool Contains(FenceDevice device) => _done.Contains(KeyOf(device));

    /// <summary>Adds a device and forgets those no longer configured: a new SCSI key replaces the old one on the disk.</summary>
    public void Add(FenceDevice device, IEnumerable<FenceDevice> configured)
    {
        _done = _done.Intersect(configured.Select(KeyOf)).Add(KeyOf(device));
        Access(() => File.WriteAllLines(_file, _done));
    }

    private string KeyOf(FenceDevice device) => Convert.ToHexStringLower(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{_incarnation}\n{device.Agent}\n{string.Join('\n', device.Options)}")));

    private void Access(Action access)
    {
        try
        {
            access();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _logger.UnfenceRecordUnavailable(_file, failure.Message);
        }
    }
}
