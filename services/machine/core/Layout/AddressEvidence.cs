namespace Quorate.Machine.Core.Layout;

/// <summary>What a server or witness knows about the IPv4 address at which the others reach it.</summary>
/// <param name="Local">Its addresses, except those on loopback.</param>
/// <param name="Named">The addresses that its name has here, except those on loopback. Its own processes connect by name.</param>
/// <param name="Arrivals">For each other member, the address to which it last connected; null if it has not yet.</param>
internal sealed record AddressEvidence(string[] Local, string[] Named, string?[] Arrivals)
{
    /// <summary>Its addresses in DNS, and those from which it reaches the other machines.</summary>
    public string[] Expected { get; init; } = [];

    /// <summary>True if no peer can depend on another address yet, so that <see cref="Expected"/> counts.</summary>
    public bool MayPresume(MachineState machine) =>
        machine.Address is null && (!machine.IsComplete || Arrivals.Length == 0);

    /// <summary>The one address to listen on; null for all, as long as a peer may use another.</summary>
    public string? Choose(MachineState machine)
    {
        string[] arrived = [.. Arrivals.OfType<string>()];
        string[]? used = arrived.Length > 0 && (arrived.Length == Arrivals.Length || MayPresume(machine)) ? arrived
            : machine.Address is { } current ? [current, .. arrived]
            : !MayPresume(machine) ? null
            : Expected.Length + Named.Length > 0 ? Expected : Local;
        return used?.Union(Named).ToArray() is [var only] && Local.Contains(only) ? only : null;
    }
}
