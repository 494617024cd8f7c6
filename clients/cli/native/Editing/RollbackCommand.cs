using System.CommandLine;

namespace Quorate.Cli.Editing;

/// <summary><c>quorate config rollback [VERSION]</c>.</summary>
internal static class RollbackCommand
{
    public static Command Create()
    {
        Argument<int?> version = new("VERSION")
        {
            Description = "The version to restore. The default is the one before the active version.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        EditCommand command = new("rollback", "Apply an earlier configuration as a new version.", acceptsWarnings: true) { version };
        return command.Confirms().Runs(async (parsed, session, cancellation) =>
        {
            int? wanted = parsed.GetValue(version)
                ?? (await session.Api.GetConfigurationsAsync(cancellation)).FirstOrDefault(old => old.Version < session.Version)?.Version;
            // To the API, version 0 means the active one.
            return wanted > 0 && await session.Api.GetConfigurationAsync(wanted, cancellation) is { Text: { } text }
                ? await session.SubmitAsync(text, cancellation)
                : session.Refuse($"there is no {(wanted is null ? "earlier version" : $"version {wanted}")}; see `quorate config history`");
        });
    }
}
