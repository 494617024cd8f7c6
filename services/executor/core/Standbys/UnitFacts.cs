using System.Text.RegularExpressions;

namespace Quorate.Executor.Core.Standbys;

/// <summary>What <c>systemctl show</c> says of one unit.</summary>
internal sealed partial class UnitFacts(ILookup<string, string> properties)
{
    public const string Properties = "Id,Names,FragmentPath,SourcePath,DropInPaths,User,Group,DynamicUser,ExecStart,Environment,"
        + "EnvironmentFiles,RuntimeDirectory,ConsistsOf,Wants,Requires,Triggers,Accept";

    public string Id => Words("Id").FirstOrDefault() ?? "";

    public IEnumerable<string> Names => Words("Names");

    /// <summary>The units that it starts or triggers, and that stop with it.</summary>
    public IEnumerable<string> Parts =>
        Words("ConsistsOf").Intersect([.. Words("Wants"), .. Words("Requires")]).Concat(Is("Accept") ? [] : Words("Triggers"));

    /// <summary>The source of a generated unit, or else the unit's file; null if it is not installed.</summary>
    public string? Definition => Words("SourcePath").Concat(Words("FragmentPath")).FirstOrDefault();

    /// <summary>The directory also has the drop-ins that systemd has not loaded yet.</summary>
    public IEnumerable<string> DropIns =>
        Words("DropInPaths").Where(path => !IgnoredFiles.IsUsual(path)).Append($"/etc/systemd/system/{Id}.d");

    public IEnumerable<string> EnvironmentFiles => properties["EnvironmentFiles"].Select(line => line.Split(" (ignore_errors")[0]);

    public IEnumerable<string> RuntimeDirectories => Words("RuntimeDirectory").Select(name => $"/run/{name}");

    public IEnumerable<string> Users => Is("DynamicUser") ? [] : Words("User");

    public IEnumerable<string> Groups => Is("DynamicUser") ? [] : Words("Group");

    /// <summary>The settings of the unit and of its environment files.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; private set; } = new Dictionary<string, string>();

    /// <summary>The program and arguments of each start command. An argument with spaces becomes several.</summary>
    public IEnumerable<string[]> Commands =>
        from line in properties["ExecStart"]
        let command = Command().Match(line)
        where command.Success
        let expanded = Variable().Replace(command.Groups[2].Value, name => Environment.GetValueOrDefault(name.Groups[1].Value, ""))
        select (string[])[command.Groups[1].Value, .. expanded.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1)];

    /// <param name="output">Of <c>systemctl show</c> for any number of units.</param>
    /// <param name="read">Returns the lines of an environment file.</param>
    public static IEnumerable<UnitFacts> Parse(string output, Func<string, IEnumerable<string>> read)
    {
        foreach (string block in output.Split("\n\n", StringSplitOptions.RemoveEmptyEntries))
        {
            ILookup<string, string> values =
                block.Split('\n').Select(line => line.Split('=', 2)).Where(pair => pair is [_, _])
                    .ToLookup(pair => pair[0], pair => pair[1]);
            UnitFacts unit = new(values);
            unit.Environment = values["Environment"].SelectMany(line => QuotedWord().Matches(line).Select(word => word.Value.Trim('"')))
                .Concat(unit.EnvironmentFiles.SelectMany(read)).Select(line => Setting().Match(line)).Where(setting => setting.Success)
                .GroupBy(setting => setting.Groups[1].Value)
                .ToDictionary(same => same.Key, same => same.Last().Groups[2].Value.Trim().Trim('"', '\''));
            yield return unit;
        }
    }

    private bool Is(string name) => properties[name].Contains("yes");

    private IEnumerable<string> Words(string name) =>
        properties[name].SelectMany(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    [GeneratedRegex(@"path=(\S+) ; argv\[\]=(.*?) ; ignore_errors=")]
    private static partial Regex Command();

    [GeneratedRegex(@"\$\{?(\w+)\}?")]
    private static partial Regex Variable();

    [GeneratedRegex("\"[^\"]*\"|\\S+")]
    private static partial Regex QuotedWord();

    [GeneratedRegex(@"^\s*(\w+)=([^\0]*)$")]
    private static partial Regex Setting();
}
