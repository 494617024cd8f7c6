namespace Quorate.Machine.Core.Returning;

/// <summary>The results of quorate-check during this boot. quorate-patroni reads two of them.</summary>
internal static class BootFiles
{
    public const string Directory = "/run/quorate-check";

    /// <summary>Has the <see cref="MachineFacts.Boot"/>.</summary>
    public const string Id = $"{Directory}/boot";

    /// <summary>Exists until another machine has responded. Patroni rewinds nothing meanwhile.</summary>
    public const string Unconfirmed = $"{Directory}/unconfirmed";

    /// <summary>Exists until the database is known to have the acknowledged commits. Patroni does not promote it meanwhile.</summary>
    public const string Uncompared = $"{Directory}/uncompared";

    /// <summary>Has a <see cref="Repair.Diagnosis"/> while the database is known to lack some.</summary>
    public const string Behind = $"{Directory}/behind.json";

    /// <summary>The database must be copied again.</summary>
    public const string Obsolete = $"{Directory}/obsolete";
}
