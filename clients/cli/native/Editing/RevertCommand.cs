using System.CommandLine;
using Quorate.Model.Editing;

namespace Quorate.Cli.Editing;

/// <summary><c>quorate config revert VERSION</c>.</summary>
internal static class RevertCommand
{
    public static Command Create()
    {
        Argument<int> version = new("VERSION") { Description = "The version whose change is undone." };
        EditCommand command = new("revert", "Undo the change that made one version, and keep all later changes.") { version };
        return command.Confirms().Runs(async (parsed, session, cancellation) =>
        {
            int wanted = parsed.GetValue(version);
            if (wanted < 1 || await session.Api.GetConfigurationAsync(wanted, cancellation) is not { Text: { } after })
            {
                return session.Refuse($"there is no version {wanted}; see `quorate config history`");
            }

            int? previous = (await session.Api.GetConfigurationsAsync(cancellation)).FirstOrDefault(old => old.Version < wanted)?.Version;
            if (previous is not > 0 || await session.Api.GetConfigurationAsync(previous, cancellation) is not { Text: { } before })
            {
                return session.Refuse($"the history has no version before {wanted}, so its change is unknown");
            }

            EditResult result = ChangeReversal.Undo(session.Text, before, after);
            return result.Refusal is { } conflict
                ? session.Refuse($"cannot revert version {wanted}: {conflict}; see `quorate config diff {wanted} {session.Version}`")
                : await session.SubmitAsync(result.Text, cancellation);
        });
    }
}
