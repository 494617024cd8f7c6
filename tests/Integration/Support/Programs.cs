namespace Quorate.Tests.Integration.Support;

/// <summary>The programs that tests start: the output of <c>scripts/publish</c> if <c>./test</c> has made it, else the built ones.</summary>
internal static class Programs
{
    private static readonly string Directory = Environment.GetEnvironmentVariable("QUORATE_TEST_PUBLISHED") ?? AppContext.BaseDirectory;

    public static string Client => Path.Combine(Directory, "quorate");

    public static string Executor => Path.Combine(Directory, "quorate-executor");

    public static string Guard => Path.Combine(Directory, "quorate-guard");
}
