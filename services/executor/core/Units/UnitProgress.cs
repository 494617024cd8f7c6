namespace Quorate.Executor.Core.Units;

/// <summary>Measures how long a set of units has not changed. Instants are milliseconds of a monotonic clock.</summary>
internal sealed record UnitProgress(string States, long Since)
{
    public static UnitProgress None { get; } = new("", 0);

    public UnitProgress After(IEnumerable<UnitState> units, long now) =>
        string.Join(' ', units.Select(unit => $"{unit.Name}:{unit.SubState}")) is var states && states == States ? this : new(states, now);

    public bool Exceeds(TimeSpan limit, long now) => now - Since > limit.TotalMilliseconds;
}
