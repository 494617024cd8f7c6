using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Quorate.Model.Resources;

/// <summary>The settings of a resource of type <c>check</c>. Such a resource is never started or stopped.</summary>
/// <param name="attribute">Returns the value of an attribute, or null.</param>
internal sealed class RequestCheck(Func<string, string?> attribute)
{
    public const string Type = "check";

    /// <summary>The fact that holds the <see cref="Digest"/> with which the check last passed.</summary>
    public const string PassedFact = "passed";

    /// <summary>The fact that exists from a failure that needs a recovery until the check passes or is edited.</summary>
    public const string FailingFact = "failing";

    /// <summary>The exit code of a request that timed out or could not connect. A wrong response gives 1.</summary>
    public const int NoResponseExitCode = 124;

    private const int DigestBytes = 8;
    private const int StartExtensionFactor = 5;

    private static readonly TimeSpan LengthMax = TimeSpan.FromDays(1);
    private static readonly TimeSpan StartExtensionMax = TimeSpan.FromMinutes(5);

    private static readonly string[] Settings =
        ["http", "tcp", "command", "host", "status", "contains", "interval", "timeout", "start_period", "failures"];

    public Uri? Http => Address(Text("http")) is { Scheme: "http" or "https" } url ? url : null;

    public Uri? Tcp => Address($"tcp://{Text("tcp")}") is { Port: > 0, PathAndQuery: "/" } address ? address : null;

    public string? Host => Text("host");

    public string? ExpectedText => Text("contains");

    public int? Status => Number("status");

    public TimeSpan Interval => Length("interval") ?? default;

    public TimeSpan Timeout => Length("timeout") ?? default;

    public TimeSpan StartPeriod => Length("start_period") ?? default;

    /// <summary>The time after which a daemon that has not passed the check no longer counts as starting.</summary>
    public TimeSpan StartLimit => StartPeriod + new[] { StartPeriod * StartExtensionFactor, StartExtensionMax }.Min();

    /// <summary>Changes with every edit of the settings.</summary>
    public string Digest => field ??=
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', Settings.Select(Text)))), 0, DigestBytes);

    public int Failures => Number("failures") ?? 0;

    /// <summary>Why the settings cannot be used; null if they can.</summary>
    public string? Fault => this switch
    {
        _ when CountSet("http", "tcp", "command") != 1 => "set exactly one of http, tcp and command",
        { Http: null } when CountSet("http") > 0 => "http must be a URL without a user name, such as http://192.0.2.10/health",
        { Tcp: null } when CountSet("tcp") > 0 => "tcp must be HOST:PORT",
        { Http: null } when CountSet("host", "status", "contains") > 0 => "host, status and contains apply only to http",
        { Host: { } host } when !host.All(letter => char.IsAsciiLetterOrDigit(letter) || "-_.:[]".Contains(letter)) =>
            "host must be a host name",
        { Status: not (>= 200 and <= 599) } when CountSet("status") > 0 => "status must be a number from 200 to 599",
        { Interval.Ticks: 0 } or { Timeout.Ticks: 0 } => "interval and timeout must be durations from 1s to 1d",
        _ when Length("start_period") is null => "start_period must be a duration from 0 to 1d",
        { Failures: 0 } => "failures must be a number above 0",
        _ => null,
    };

    public static bool Is(ResourceNode node) => node.Type.Name == Type;

    /// <summary>For a resource as <c>type:name</c>.</summary>
    public static bool IsLabel(string label) => label.StartsWith($"{Type}:", StringComparison.Ordinal);

    /// <summary>True if the daemon responded, or the command ended in time.</summary>
    public static bool IsResponse(int? exitCode) => exitCode is not (null or NoResponseExitCode);

    public static RequestCheck? Of(ResourceNode node) => Is(node) ? new(node.Attributes.GetValueOrDefault) : null;

    private static Uri? Address(string? text) =>
        Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url is { UserInfo: "", Host: not "" } ? url : null;

    private string? Text(string name) => attribute(name) is { } text && !string.IsNullOrWhiteSpace(text) ? text : null;

    private int CountSet(params string[] names) => names.Count(name => Text(name) is not null);

    private TimeSpan? Length(string name) => DurationText.Parse(Text(name) ?? "") is { } length && length <= LengthMax ? length : null;

    private int? Number(string name) =>
        int.TryParse(Text(name), NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : null;
}
