using System.Text.RegularExpressions;
using Quorate.Hosting.Settings;
using Quorate.Scheduler.Service;

namespace Quorate.Tests.Unit.House;

/// <summary>A setting that no program knows is ignored without a word: a compose file or a unit that misspells one would be wrong for ever.</summary>
public sealed partial class When_settings_are_shipped
{
    [Fact]
    public void Every_one_in_compose_files_and_units_is_known()
    {
        string[] files = [.. Repository.Files(".yaml"), .. Repository.Files(".service"), .. Repository.Files(".md")];

        var unknown = files.SelectMany(file => Setting().Matches(File.ReadAllText(file)).Select(match => match.Groups["name"].Value)
            .Where(name => typeof(QuorateOptions).GetProperty(name) is null && !IsOfAlertTarget(name))
            .Select(name => $"{Repository.Relative(file)}: Quorate__{name}"));

        Findings.AssertNone("Correct these names.", unknown);
    }

    private static bool IsOfAlertTarget(string name) => name.Split("__") is ["Alerts", _, var setting]
        && typeof(SchedulerHost).Assembly.GetType("Quorate.Scheduler.Service.Alerts.AlertSettings")?.GetProperty(setting) is not null;

    [GeneratedRegex(@"\bQuorate__(?<name>\w+)")]
    private static partial Regex Setting();
}
