using Quorate.Executor.Core.Units;

namespace Quorate.Executor.Guard.Units;

/// <summary>The files that let systemd start a reserved unit. One exists while this node owns the unit, and none survives a boot.</summary>
internal static class UnitPermits
{
    private const string Location = "/run/quorate-units";
    private const string Prefix = $"ConditionPathExists={Location}/";

    /// <summary>The line of a unit file that demands the permit of a resource's unit.</summary>
    public static string ConditionFor(string unit) => Prefix + UnitName.Complete(unit);

    public static bool IsOwn(UnitCondition condition) => condition.Text.StartsWith(Prefix, StringComparison.Ordinal);

    /// <exception cref="IOException">The file cannot be written.</exception>
    public static void Grant(string unit)
    {
        if (!File.Exists(PathOf(unit)))
        {
            Directory.CreateDirectory(Location);
            File.WriteAllBytes(PathOf(unit), []);
        }
    }

    /// <exception cref="IOException">The file cannot be removed.</exception>
    public static void Revoke(string unit)
    {
        if (File.Exists(PathOf(unit)))
        {
            File.Delete(PathOf(unit));
        }
    }

    private static string PathOf(string unit) => Path.Combine(Location, UnitName.Complete(unit));
}
