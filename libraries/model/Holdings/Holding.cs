namespace Quorate.Model.Holdings;

/// <summary>One thing that a running resource occupies, independent of the resource's name and of how the thing is spelled.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Key">Its canonical name. The key of a device or mount point extends the key of what contains it by <c>/PART</c>.</param>
/// <param name="Text">Its name as configured.</param>
/// <param name="Resource">The <c>type:name</c> of the resource that holds it.</param>
public sealed record Holding(HoldingKind Kind, string Key, string Text, string Resource)
{
    /// <summary>Null unless several services may hold it at once. They may if this value, such as a mount's source, is equal.</summary>
    public string? SharedAs { get; init; }

    /// <summary>False if equal keys only suggest the same thing.</summary>
    public bool IsCertain { get; init; } = true;

    /// <summary>True for what must never be active on two nodes.</summary>
    public bool IsExclusive => Kind is HoldingKind.Device or HoldingKind.Address or HoldingKind.Guest && SharedAs is null;

    /// <summary>Kind and name for a message, such as <c>device /dev/sdb1</c>.</summary>
    public string Description => Kind switch
    {
        HoldingKind.Device => $"device {Text}",
        HoldingKind.Address => $"address {Text}",
        HoldingKind.Guest => $"guest {Text}",
        HoldingKind.MountPoint => $"mount point {Text}",
        HoldingKind.Export => $"export {Text}",
        HoldingKind.Program => $"program {Text}",
        HoldingKind.Configuration => $"configuration file {Text}",
        HoldingKind.Instance => $"instance of {Text}",
        _ => $"name {Text}",
    };

    /// <summary>The holding of a resource's own <c>type:name</c>.</summary>
    public static Holding Named(string label) => new(HoldingKind.Name, label, label, label) { IsCertain = false };

    /// <summary>True if both name the same thing in the same way of use, whichever resources hold them.</summary>
    public bool IsLike(Holding other) => Kind == other.Kind && Key == other.Key && SharedAs == other.SharedAs;

    /// <summary>How this holding and another are related. The order of the two does not matter.</summary>
    public Overlap OverlapWith(Holding other)
    {
        if (Kind != other.Kind || (SharedAs is not null && SharedAs == other.SharedAs))
        {
            return Overlap.None;
        }

        if (Key == other.Key)
        {
            return IsCertain && other.IsCertain ? Overlap.Same : Overlap.Possible;
        }

        return Contains(other) || other.Contains(this) ? Overlap.Nested
            : SharedAs is null && other.SharedAs is null ? Doubt(other)
            : Overlap.None;
    }

    /// <summary>A shared file system stays mounted for whatever lies below it.</summary>
    private bool Contains(Holding other) => (Kind == HoldingKind.Device || (Kind == HoldingKind.MountPoint && SharedAs is null))
        && other.Key.Length > Key.Length && other.Key[Key.Length] == '/' && other.Key.StartsWith(Key, StringComparison.Ordinal);

    private Overlap Doubt(Holding other) => Kind switch
    {
        HoldingKind.Device => Scheme.Length > 0 && Scheme.SequenceEqual(other.Scheme) ? Overlap.None : Overlap.Possible,
        HoldingKind.Address => IsCertain && other.IsCertain ? Overlap.None : Overlap.Possible,
        HoldingKind.Guest or HoldingKind.Program => FileName.SequenceEqual(other.FileName) ? Overlap.Possible : Overlap.Unlikely,
        HoldingKind.Instance when Scheme.SequenceEqual(other.Scheme) => Overlap.Unlikely,
        _ => Overlap.None,
    };

    /// <summary>The key's first part, such as <c>lvm</c>; empty for a path.</summary>
    private ReadOnlySpan<char> Scheme => Key.AsSpan(0, Math.Max(0, Key.IndexOf('/', StringComparison.Ordinal)));

    private ReadOnlySpan<char> FileName => Key.AsSpan(Key.LastIndexOf('/') + 1);
}
