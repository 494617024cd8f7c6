using System.IO.Enumeration;

namespace Quorate.Executor.Core.Standbys;

/// <summary>The files that may differ between nodes.</summary>
internal static class IgnoredFiles
{
    /// <summary>Quorate's drop-ins, what each installation generates, compiled tables, and the copies that tools leave.</summary>
    private static readonly string[] Usual =
    [
        "*.d/quorate-*.conf", "*.d/zz-quorate-*.conf", "*/rndc.key", "*/ssh_host_*", "/etc/mysql/debian.cnf", "/etc/postfix/*.db",
        "/etc/postfix/*.lmdb", "*.tdb", "*.pyc", "*.jnl", "*.pid", "*.log", "*.lock", "*/.git", "*/.*.sw?", "*~", "*.bak", "*.old",
        "*.orig", "*.save", "*.dpkg-*", "*.ucf-*", "*.rpmnew", "*.rpmsave", "*.conf.20??*", "*.cfg.20??*",
    ];

    public static bool IsUsual(string path) =>
        Array.Exists(Usual, pattern => FileSystemName.MatchesSimpleExpression(pattern, path, ignoreCase: false));

    /// <summary>A pattern also matches what is below it.</summary>
    public static bool Matches(IEnumerable<string> patterns, string name) => patterns.Any(pattern =>
        FileSystemName.MatchesSimpleExpression(pattern.TrimEnd('/'), name, ignoreCase: false)
        || FileSystemName.MatchesSimpleExpression($"{pattern.TrimEnd('/')}/*", name, ignoreCase: false));
}
