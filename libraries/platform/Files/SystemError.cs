using System.Runtime.InteropServices;

namespace Quorate.Hosting.Files;

/// <summary>Errors of the operating system in its own words, <c>No space left on device</c>, which is what operators search for.</summary>
public static class SystemError
{
    // Numbers above are .NET's own.
    private const int NumberMax = 4095;

    /// <summary>What the last call into the C library complained about, with its number as <see cref="Exception.HResult"/>.</summary>
    public static IOException Last() => Of(Marshal.GetLastPInvokeError());

    /// <summary>An error by its number.</summary>
    public static IOException Of(int number) => new(Marshal.GetPInvokeErrorMessage(number), number);

    /// <summary>The system's words for what .NET threw about a file; .NET's own text where there are none.</summary>
    public static string TextOf(Exception exception) => exception switch
    {
        FileNotFoundException or DirectoryNotFoundException => Marshal.GetPInvokeErrorMessage(2),
        // .NET says "access denied" of many things; what the system said is inside.
        UnauthorizedAccessException { InnerException: IOException inner } => TextOf(inner),
        IOException { HResult: > 0 and <= NumberMax } => Marshal.GetPInvokeErrorMessage(exception.HResult),
        _ => exception.Message,
    };
}
