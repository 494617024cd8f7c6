using System.Xml.Linq;

namespace Quorate.Cli.Import.Cib;

/// <summary>Records which parts of a CIB the conversion has considered, so that all others can be reported.</summary>
internal sealed class Usage
{
    private static readonly Usage Considered = new();

    /// <summary>For an element, the mark includes all that it contains.</summary>
    public static T Mark<T>(T part) where T : XObject
    {
        if (!IsMarked(part))
        {
            part.AddAnnotation(Considered);
        }

        return part;
    }

    public static bool IsMarked(XObject part) => part.Annotation<Usage>() is not null;
}
