namespace Quorate.Contracts;

/// <summary>The attributes that have a meaning for Quorate, and the limits of all.</summary>
public static class AttributeNames
{
    /// <summary>The first character of Quorate's own attributes.</summary>
    public const char OwnPrefix = '#';

    /// <summary>The newest stored write of a node's incarnation. A node without it cannot run clones.</summary>
    public const string Sequence = "#sequence";

    /// <summary>Set by a node that receives <see cref="V1.NotifyInstance"/>, and may send it.</summary>
    public const string Notices = "#notices";

    /// <summary>Followed by a resource's id: the state of its instance on the node.</summary>
    public const string State = "#state.";

    /// <summary>The <see cref="State"/> of an instance that is promoted although its node does not own the role.</summary>
    public const string FoundPromoted = "found-promoted";

    /// <summary>Followed by a resource's id: the last check of its instance on the node has failed.</summary>
    public const string Failed = "#failed.";

    /// <summary>Followed by a resource's id: its agent has banned the instance from the node.</summary>
    public const string Banned = "banned-";

    /// <summary>Followed by a resource's id: a tool call that Quorate does not support.</summary>
    public const string Unsupported = "#unsupported.";

    /// <summary>Followed by a resource's id: its promotion score.</summary>
    public const string Score = "master-";

    /// <summary>Followed by the name of a DRBD resource: only the nodes that have this attribute may be promoted.</summary>
    public const string UpToDate = "drbd-up-to-date-";

    /// <summary>The longest name, in characters.</summary>
    public const int NameLengthMax = 256;

    /// <summary>The longest value, in characters.</summary>
    public const int ValueLengthMax = 1024;

    /// <summary>Why an operator or an agent may not write this; null if it may.</summary>
    public static string? Fault(string name, string? value) =>
        name is not { Length: > 0 and <= NameLengthMax } || name[0] == OwnPrefix || name.Any(letter => letter is <= ' ' or > '~')
            ? $"an attribute's name has 1 to {NameLengthMax} ASCII characters without spaces, and does not begin with {OwnPrefix}"
            : value is { Length: > ValueLengthMax } || value?.Any(char.IsControl) == true
                ? $"an attribute's value has at most {ValueLengthMax} characters, and no control characters"
                : null;
}
