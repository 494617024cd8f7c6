using System.CommandLine;
using Quorate.Model.Resources;

namespace Quorate.Cli.Commands;

/// <summary>An option that takes a length of time as <c>cluster.conf</c> does, and gives seconds.</summary>
internal static class DurationOption
{
    public static Option<int?> Create(string name, string description, bool isRequired = false) => new(name)
    {
        Description = description,
        HelpName = "DURATION",
        Required = isRequired,
        CustomParser = typed =>
        {
            int seconds = (int)(DurationText.Parse(typed.Tokens[0].Value)?.TotalSeconds ?? 0);
            if (seconds < 1)
            {
                typed.AddError($"{name} takes a duration such as 90s, 2h or 30d");
            }

            return seconds;
        },
    };
}
