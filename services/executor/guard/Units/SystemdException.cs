namespace Quorate.Executor.Guard.Units;

/// <summary>systemd has refused a request.</summary>
/// <param name="name">The D-Bus name of the error.</param>
/// <param name="message">systemd's text.</param>
internal sealed class SystemdException(string name, string message) : IOException(message)
{
    /// <summary>True if the unit is not loaded or its name is invalid, so that nothing of it runs.</summary>
    public bool IsUnknownUnit => name is "org.freedesktop.systemd1.NoSuchUnit" or "org.freedesktop.DBus.Error.UnknownObject"
        or "org.freedesktop.DBus.Error.InvalidArgs";
}
