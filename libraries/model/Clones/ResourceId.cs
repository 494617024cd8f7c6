using System.Globalization;
using System.Text;

namespace Quorate.Model.Clones;

/// <summary>The name by which an OCF agent knows its resource.</summary>
public static class ResourceId
{
    /// <summary>Agents build file names from it, so each character that is unsafe in one is written as its number.</summary>
    public static string Of(string name)
    {
        StringBuilder id = new();
        foreach (char letter in name)
        {
            bool isSafe = char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.' or '_';
            _ = isSafe ? id.Append(letter) : id.Append(CultureInfo.InvariantCulture, $"+{(int)letter:X4}");
        }

        return id.ToString();
    }
}
