using System.Globalization;
using System.Text.RegularExpressions;

namespace Quorate.Tests.Simulation;

/// <summary>
/// Source: DESIGN 3: breaking any one rule must turn a test red. <c>./test --simulate --mutations --seeds 4000</c> prints how long that takes.
/// </summary>
public sealed class When_a_rule_is_broken
{
    private const int Schedules = 4_000;

    private static readonly Lazy<string> SafetyDocument = new(() => File.ReadAllText(Path.Combine(Root(), "docs", "safety.md")));

    /// <summary>Those that a second protection covers are named as such in docs/safety.md; both at once are a mutation of their own.</summary>
    public static TheoryData<string> EveryMutation =>
        [.. Enum.GetValues<Mutation>().Where(mutation => mutation != Mutation.None && Coverage.SecondOf(mutation) is null).Select(mutation => mutation.ToString())];

    /// <summary>First by the schedule that noticed it when docs/safety.md was written; the search for another takes a minute for some.</summary>
    [Theory]
    [MemberData(nameof(EveryMutation))]
    public void The_simulation_notices(string broken)
    {
        Campaign campaign = new(Enum.Parse<Mutation>(broken));
        ulong first = Enum.Parse<Mutation>(broken).FirstSeed();

        if (Documented(broken) is { } seed)
        {
            campaign.Run(first + seed - 1, seeds: 1, stopsAtFirst: true);
        }
        if (campaign.Failed.Count == 0)
        {
            campaign.Run(first, Schedules, stopsAtFirst: true);
        }

        Assert.NotEmpty(campaign.Failed);
        AssertClean(campaign.Failed[0].Seed, Enum.Parse<Mutation>(broken));
    }

    /// <summary>Else a defect of the product would count as the mutation noticed.</summary>
    private static void AssertClean(ulong seed, Mutation broken)
    {
        if (Campaign.Control(seed, broken) is { } control)
        {
            using StringWriter said = new(CultureInfo.InvariantCulture);
            Replay.Print(said, control, Mutation.None, broken.HasSlowEvaluators(), isWhole: false);
            Assert.Fail($"Seed {seed} breaks a rule without any mutation:\n{said}");
        }
    }

    private static ulong? Documented(string broken) =>
        Regex.Match(SafetyDocument.Value, $@"^\| `{broken}` \|.*\| (\d+) \|$", RegexOptions.Multiline) is { Success: true } row
            ? ulong.Parse(row.Groups[1].Value, CultureInfo.InvariantCulture)
            : null;

    private static string Root()
    {
        DirectoryInfo? place = new(AppContext.BaseDirectory);
        while (place is not null && !Directory.Exists(Path.Combine(place.FullName, "docs")))
        {
            place = place.Parent;
        }

        return place?.FullName ?? throw new InvalidOperationException($"no docs above {AppContext.BaseDirectory}");
    }
}
