namespace Quorate.Machine.Core.Layout;

/// <summary>The newest release series of a program that <c>./test --release</c> installs. docs/requirements.md lists them.</summary>
/// <param name="Title">Its name in messages.</param>
/// <param name="Major">The first number of the series.</param>
/// <param name="Minor">Null if the second number counts only corrections.</param>
internal sealed record TestedEngine(string Title, int Major, int? Minor)
{
    public static TestedEngine Etcd { get; } = new("etcd", 3, 5);

    public static TestedEngine Patroni { get; } = new("Patroni", 4, 0);

    public static TestedEngine Postgres { get; } = new("PostgreSQL", 18, null);

    public static TestedEngine Broker { get; } = new("RabbitMQ", 4, 2);

    public string Series => SeriesOf(new(Major, Minor ?? 0));

    /// <summary>The first two numbers of the first version in a text; null if it has none.</summary>
    public static Version? FindVersion(string? text) => (text ?? "").Split(' ', '-', '\n')
        .Select(word => Version.TryParse(string.Join('.', word.Split('.').Take(2)), out Version? version) ? version : null)
        .FirstOrDefault(version => version is not null);

    /// <summary>Names an installed version that is of a later series; otherwise null.</summary>
    public string? DescribeIfNewer(Version? installed) => installed is not null && installed > new Version(Major, Minor ?? int.MaxValue)
        ? $"{Title} {SeriesOf(installed)} (tested up to {Series})" : null;

    private string SeriesOf(Version version) => version.ToString(Minor is null ? 1 : 2);
}
