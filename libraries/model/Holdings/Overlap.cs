namespace Quorate.Model.Holdings;

/// <summary>What the configuration alone says about two holdings, from the weakest relation to the strongest.</summary>
public enum Overlap
{
    /// <summary>They differ, or may be held together.</summary>
    None,

    /// <summary>They differ as written, but a link or an alias could make them one: two script files, for example.</summary>
    Unlikely,

    /// <summary>They cannot be compared without a node: a label and a device path, for example.</summary>
    Possible,

    /// <summary>One is part of the other: a partition and its disk, a logical volume and its group, or nested mount points.</summary>
    Nested,

    Same,
}
