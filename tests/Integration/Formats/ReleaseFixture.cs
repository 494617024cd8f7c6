using System.Globalization;
using System.Text.Json.Nodes;
using Npgsql;
using Quorate.Tests.Integration.Engines;

namespace Quorate.Tests.Integration.Formats;

/// <summary>A temporary copy of the data that one release has stored. <c>make-fixture</c> describes the cluster and its history.</summary>
internal sealed class ReleaseFixture : IDisposable
{
    private readonly DirectoryInfo _copy = Directory.CreateTempSubdirectory("quorate-format-");

    public ReleaseFixture(string release)
    {
        string source = Path.Combine(Fixtures, release);
        foreach (string file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            FileInfo target = new(PathOf(Path.GetRelativePath(source, file)));
            target.Directory?.Create();
            File.Copy(file, target.FullName);
        }

        Reported = File.ReadLines(PathOf("reported.jsonl")).Select(line => JsonNode.Parse(line)!) // No line is "null".
            .ToDictionary(line => $"{line["route"]}", line => line["response"]!);
    }

    public static string RepositoryRoot { get; } = FindRoot();

    public static IEnumerable<string> Releases => Directory.GetDirectories(Fixtures).Select(path => Path.GetFileName(path)).Order();

    /// <summary>The responses of the release's own API when the data was recorded, by route below <c>/api</c>.</summary>
    public IReadOnlyDictionary<string, JsonNode> Reported { get; }

    /// <summary>An hour after the recording: the cluster has stopped, but no history is old enough to be removed.</summary>
    public DateTimeOffset RestartTime =>
        DateTimeOffset.Parse(File.ReadAllText(PathOf("recorded-at")), CultureInfo.InvariantCulture).AddHours(1);

    /// <summary>The file of the active configuration.</summary>
    public string ConfigurationFile => PathOf($"nodes/n2/state/configurations/{Reported["cluster"]["configurationDigest"]}.conf");

    private static string Fixtures => Path.Combine(RepositoryRoot, "tests/Integration/Formats/fixtures");

    public string PathOf(string relative) => Path.Combine(_copy.FullName, relative);

    /// <summary>The elements of <c>nodes</c> or <c>services</c> in the reported cluster.</summary>
    public IEnumerable<JsonNode> ReportedList(string name) => Assert.IsType<JsonArray>(Reported["cluster"][name]).OfType<JsonNode>();

    public string IncarnationOf(string node) => $"{ReportedList("nodes").Single(each => $"{each["name"]}" == node)["incarnation"]}";

    /// <summary>Loads the dump into a new database, and returns its connection string.</summary>
    public async Task<string> LoadDatabaseAsync(RealEngines engines)
    {
        string database = await engines.NewPostgresDatabaseAsync();
        await using NpgsqlConnection connection = await ConnectAsync(database);
        await using NpgsqlCommand dump = new(await File.ReadAllTextAsync(PathOf("database.sql")), connection);
        await dump.ExecuteNonQueryAsync();
        return database;
    }

    /// <summary>Opens a connection outside the pool, because a dump changes the settings of its session.</summary>
    public static async Task<NpgsqlConnection> ConnectAsync(string database)
    {
        NpgsqlConnection connection = new(new NpgsqlConnectionStringBuilder(database) { Pooling = false }.ConnectionString);
        await connection.OpenAsync();
        return connection;
    }

    public void Dispose() => _copy.Delete(recursive: true);

    private static string FindRoot()
    {
        DirectoryInfo? folder = new(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Quorate.slnx")))
        {
            folder = folder.Parent;
        }

        return folder?.FullName ?? throw new InvalidOperationException($"no Quorate.slnx above {AppContext.BaseDirectory}");
    }
}
