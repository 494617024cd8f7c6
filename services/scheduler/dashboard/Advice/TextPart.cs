namespace Quorate.Scheduler.Dashboard.Advice;

/// <summary>A piece of a text from the API, and how a page shows it. A closed set.</summary>
internal abstract record TextPart(string Text)
{
    public sealed record Plain(string Text) : TextPart(Text);

    /// <summary>The name of a node or service, or the number of a message.</summary>
    public sealed record Link(string Text, string Address) : TextPart(Text);

    /// <summary>An advised command that has a dialog.</summary>
    public sealed record Command(string Text, CommandCall Call) : TextPart(Text);

    /// <summary>An advised command whose output or input is a page.</summary>
    public sealed record Page(string Text, string Address) : TextPart(Text);

    /// <summary>An advised command that only a shell can run.</summary>
    public sealed record Shell(string Text, string Place) : TextPart(Text);
}
