namespace Quorate.Executor.Core.Standbys;

/// <summary>What neither systemd nor the package manager says of a common daemon.</summary>
/// <param name="Paths">Its configuration.</param>
/// <param name="Verification">A command that tests the configuration and starts nothing; empty if there is none.</param>
/// <param name="Users">The users to which it changes by itself. Those that a node lacks are skipped.</param>
internal sealed record KnownDaemon(string[] Paths, string[] Verification, params string[] Users)
{
    /// <summary>The real server, if the unit runs a wrapper from another package.</summary>
    public string? Server { get; init; }

    /// <summary>Where a database keeps its users' data, unless <see cref="DataQuery"/> says otherwise.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>Prints the data directory on a line of its own, possibly after <c>--datadir=</c>.</summary>
    public string[]? DataQuery { get; init; }

    /// <summary>The daemon may be behind a wrapper such as a shell, so each word of the start commands counts.</summary>
    public static KnownDaemon? Of(UnitFacts unit) => unit.Commands
        .SelectMany(command => command.Select((word, index) => word.StartsWith('/') ? Of(word, command[(index + 1)..], unit) : null)
            .Take(command[0].Split('/')[^1] is "sh" or "bash" or "env" ? int.MaxValue : 1))
        .FirstOrDefault(daemon => daemon is not null);

    public string? DataDirectoryIn(string output) =>
        output.Split('\n').Select(line => line.Replace("--datadir=", "", StringComparison.Ordinal))
            .LastOrDefault(line => line.StartsWith('/')) ?? DataDirectory;

    private static KnownDaemon? Of(string program, string[] arguments, UnitFacts unit)
    {
        string[] Options(params string[] names) =>
            [.. arguments.Zip(arguments.Skip(1)).Where(pair => names.Contains(pair.First))
                .SelectMany(pair => new[] { pair.First, pair.Second })];
        string[] Values(string name) => [.. Options(name).Where((_, index) => index % 2 == 1)];
        string[] Configured(string name, params string[] usual) =>
            Values(name) is [_, ..] given ? [.. given.Where(path => path.StartsWith('/')).Select(path => DirectoryOf(path, usual))] : usual;

        return program.Split('/')[^1] switch
        {
            "nginx" => new(Configured("-c", "/etc/nginx"), [program, "-t", .. Options("-c", "-p")], "www-data", "nginx"),
            "apachectl" or "apache2ctl" or "httpd" => new(
                Configured("-f", unit.Environment.GetValueOrDefault("APACHE_CONFDIR", "/etc/apache2"), "/etc/httpd"),
                [program, "-t", .. Options("-f", "-d", "-D")], "www-data", "apache"),
            "haproxy" => new(Configured("-f", "/etc/haproxy"), [program, "-c", .. Options("-f")], "haproxy"),
            "named" => new(
                Configured("-c", "/etc/bind", "/etc/named.conf"), ["named-checkconf", .. Options("-t"), .. Values("-c")], Values("-u")),
            "smbd" => new(Configured("-s", "/etc/samba"), ["testparm", "-s", .. Values("-s")]),
            "postmulti" or "postfix" when Values("-i") is [] or ["-"] =>
                new(Configured("-c", "/etc/postfix"), ["postconf", "-n", .. Options("-c")], "postfix"),
            "pg_ctlcluster"
                when arguments.Select(word => word.Split('-', 2)).FirstOrDefault(name => name is [[_, ..], _]) is [var version, var name] =>
                OfPostgres($"/usr/lib/postgresql/{version}/bin/postgres", $"/etc/postgresql/{version}/{name}", version, name),
            "postgres" or "postmaster" or "pg_ctl" => new([], [], "postgres")
            {
                DataDirectory = Values("-D").FirstOrDefault() ?? unit.Environment.GetValueOrDefault("PGDATA"),
            },
            "mariadbd" or "mysqld" or "mysqld_safe" or "mariadbd-safe" => OfMariaDb(arguments),
            _ => null,
        };
    }

    private static KnownDaemon OfPostgres(string server, string directory, string version, string name)
    {
        string[] query = [server, "-C", "data_directory", "-c", $"config_file={directory}/postgresql.conf"];
        return new([directory], query, "postgres")
        {
            Server = server, DataQuery = query, DataDirectory = $"/var/lib/postgresql/{version}/{name}",
        };
    }

    private static KnownDaemon OfMariaDb(string[] arguments)
    {
        string[] query =
            ["my_print_defaults", .. arguments.Where(word => word.StartsWith("--defaults-", StringComparison.Ordinal)), "--mysqld"];
        string? directory = arguments.LastOrDefault(word => word.StartsWith("--datadir=", StringComparison.Ordinal))?.Split('=', 2)[1];
        return new(["/etc/mysql", "/etc/my.cnf", "/etc/my.cnf.d"], [], "mysql")
        {
            DataQuery = directory is null ? query : null, DataDirectory = directory ?? "/var/lib/mysql",
        };
    }

    /// <summary>A file in the usual directory stands for all of that, because it includes others.</summary>
    private static string DirectoryOf(string file, string[] usual) => usual.FirstOrDefault(path => PathText.IsWithin(file, path)) ?? file;
}
