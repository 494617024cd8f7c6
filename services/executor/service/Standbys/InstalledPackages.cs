namespace Quorate.Executor.Service.Standbys;

/// <summary>What dpkg or rpm knows of some files.</summary>
/// <param name="Owners">The names of the packages, by file.</param>
/// <param name="Versions">By package.</param>
/// <param name="Files">The configuration files, by package.</param>
internal sealed record InstalledPackages(ILookup<string, string> Owners, ILookup<string, string> Versions, ILookup<string, string> Files)
{
    /// <summary>Units run their programs as wrappers.</summary>
    private static readonly string[] Basic = ["bash", "dash", "coreutils", "util-linux", "systemd"];

    public static async Task<InstalledPackages> FindAsync(IEnumerable<string> files, CancellationToken cancellation)
    {
        string[] paths = [.. files.Where(path => path.StartsWith('/') && !path.AsSpan().ContainsAny("*?[\\")).SelectMany(Spellings)];
        return File.Exists("/var/lib/dpkg/status") ? await OfDpkgAsync(paths, cancellation)
            : await OfRpmAsync(["rpm"], File.Exists("/usr/bin/rpm") ? paths.Where(File.Exists) : [], cancellation);
    }

    /// <summary>The packages are found first, because one query would list all files of a package again for each path.</summary>
    /// <param name="rpm">The program and its first arguments.</param>
    /// <param name="paths">Files that exist.</param>
    /// <param name="cancellation">Ends it.</param>
    public static async Task<InstalledPackages> OfRpmAsync(string[] rpm, IEnumerable<string> paths, CancellationToken cancellation)
    {
        string owners = await NodePrograms.QueryAsync([.. rpm, "--query", "--file", @"--queryformat=%{NAME}\n"], paths, cancellation);
        string shown = await NodePrograms.QueryAsync(
            [.. rpm, "--query", @"--queryformat=[%{=NAME}\t%{=EVR}\t%{FILEFLAGS:fflags}\t%{FILENAMES}\n]"],
            owners.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !line.Contains(' ')), cancellation);

        // The flag c marks configuration, and g a file that the package does not ship.
        string[][] files = [.. shown.Split('\n').Distinct().Select(line => line.Split('\t')).Where(fields => fields.Length == 4)];
        return new(
            files.ToLookup(file => file[3], file => file[0]), files.DistinctBy(file => file[0]).ToLookup(file => file[0], file => file[1]),
            files.Where(file => file[2].Contains('c') && !file[2].Contains('g')).ToLookup(file => file[0], file => file[3]));
    }

    public bool Has(string file) => Spellings(file).Any(Owners.Contains);

    public IEnumerable<string> Of(IEnumerable<string> files) => files.SelectMany(Spellings).SelectMany(file => Owners[file]).Except(Basic);

    /// <summary>A package may name a file with or without the <c>/usr</c> into which its directory has been merged.</summary>
    private static string[] Spellings(string path) =>
        [path, path.StartsWith("/usr/", StringComparison.Ordinal) ? path[4..] : $"/usr{path}"];

    private static async Task<InstalledPackages> OfDpkgAsync(string[] paths, CancellationToken cancellation)
    {
        ILookup<string, string> owners = (
            from line in (await NodePrograms.QueryAsync(["dpkg-query", "--search"], paths.Where(Path.Exists), cancellation)).Split('\n')
            let fields = line.Split(": ", 2)
            where fields is [_, _] && !line.Contains("diversion ", StringComparison.Ordinal)
            from package in fields[0].Split(", ")
            select (File: fields[1], Package: package.Split(':')[0])).ToLookup(pair => pair.File, pair => pair.Package);
        string shown = await NodePrograms.QueryAsync(
            ["dpkg-query", "--show", @"--showformat=${Package}\n${Version}\n${Conffiles}\n\t"],
            owners.SelectMany(names => names), cancellation);
        string[][] packages =
            [.. shown.Split('\t').Select(block => block.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                .Where(lines => lines.Length > 1)];

        // A third field marks a file as obsolete.
        return new(owners, packages.ToLookup(lines => lines[0], lines => lines[1]), (
            from lines in packages
            from fields in lines.Skip(2).Select(line => line.Trim().Split(' '))
            where fields.Length == 2
            select (Package: lines[0], File: fields[0])).ToLookup(pair => pair.Package, pair => pair.File));
    }
}
