using System.Text.Json.Serialization;

namespace Quorate.Contracts;

/// <summary>A unique id for one period of a node's membership. The states lost, fenced and left apply to one incarnation.</summary>
/// <param name="Value">An opaque text without spaces, 32 hexadecimal digits as our guard makes it.</param>
[JsonConverter(typeof(TextConverter<Incarnation>))]
public readonly record struct Incarnation(string Value) : IText<Incarnation>
{
    /// <inheritdoc/>
    public static Incarnation FromText(string text) => new(text);

    /// <inheritdoc/>
    public override string ToString() => Value;
}
