namespace Quorate.Model.Clones;

/// <summary>The value of <c>move_where</c>: a rule, <c>highest NAME</c> or <c>lowest NAME</c>.</summary>
internal sealed record NodeRanking(string Text, NodeRule? Rule, string Attribute, int Sign)
{
    /// <summary>The attributes that it reads.</summary>
    public IEnumerable<string> Names => Rule?.Names ?? [Attribute];

    /// <summary>Null if the text is none of these.</summary>
    public static NodeRanking? Parse(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) switch
    {
        ["highest", var name] => new(text, null, name, 1),
        ["lowest", var name] => new(text, null, name, -1),
        _ => NodeRule.Parse(text) is { } rule ? new(text, rule, "", 0) : null,
    };

    /// <summary>Higher is better. A node whose attribute is no number ranks last.</summary>
    public decimal MeritOf(Func<string, string?> valueOf) => Rule is null
        ? Sign * NodeRule.NumberOf(valueOf(Attribute) ?? "") ?? decimal.MinValue
        : Rule.Objection(valueOf) is null ? 1 : 0;
}
