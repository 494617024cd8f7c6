using System.Globalization;

namespace Quorate.Machine.Service.Host;

/// <summary>Measures how long a problem has lasted. It runs slower while the machine's disks are overloaded.</summary>
/// <remarks>An engine that waits for its disk fails the checks like one that hangs, but a restart or a new copy only adds load.</remarks>
/// <param name="time">The real time.</param>
/// <param name="readPressure">Returns the text of <c>/proc/pressure/io</c>.</param>
internal sealed class RepairClock(TimeProvider time, Func<string> readPressure)
{
    private const int Slowdown = 10;
    private const double WaitingPercentMin = 50;
    private const string Field = "avg60=";

    private long _readAt = time.GetTimestamp();
    private TimeSpan _elapsed;

    /// <summary>As of the last <see cref="Read"/>.</summary>
    public bool IsDiskOverloaded { get; private set; }

    public TimeSpan Read()
    {
        // The first line has the share of the last minute in which some process waited for a disk.
        string? share = readPressure().Split(' ').FirstOrDefault(word => word.StartsWith(Field, StringComparison.Ordinal))?[Field.Length..];
        IsDiskOverloaded = double.TryParse(share, CultureInfo.InvariantCulture, out double percent) && percent >= WaitingPercentMin;
        long now = time.GetTimestamp();
        _elapsed += time.GetElapsedTime(_readAt, now) / (IsDiskOverloaded ? Slowdown : 1);
        _readAt = now;
        return _elapsed;
    }
}
