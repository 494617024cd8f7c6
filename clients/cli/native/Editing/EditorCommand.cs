using System.CommandLine;
using System.Diagnostics;
using Quorate.Cli.Files;

namespace Quorate.Cli.Editing;

/// <summary><c>quorate config edit</c>.</summary>
internal static class EditorCommand
{
    /// <summary>By convention, these variables hold a shell command, such as <c>code --wait</c>.</summary>
    private static readonly string[] Variables = ["VISUAL", "EDITOR"];

    public static Command Create() => new EditCommand("edit", "Edit the active configuration in $VISUAL or $EDITOR, and apply it.")
        .Confirms().Runs(async (_, session, cancellation) =>
        {
            try
            {
                return await RunAsync(session, cancellation);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                Console.Error.WriteLine($"quorate: cannot use a temporary file; check TMPDIR: {failure.Message}");
                return ExitCode.Refused;
            }
        });

    private static async Task<int> RunAsync(EditSession session, CancellationToken cancellation)
    {
        // Mode 0700 protects the passwords in the file and in the editor's backups.
        DirectoryInfo directory = Directory.CreateTempSubdirectory("quorate-edit-");
        string file = Path.Combine(directory.FullName, "cluster.conf");
        await File.WriteAllTextAsync(file, session.Text, cancellation);
        int code = ExitCode.Refused;
        try
        {
            code = await EditAsync(session with { EditedFile = file }, file, cancellation);
            return code;
        }
        finally
        {
            if ((code == ExitCode.Done && !session.IsDryRun) || ConfigurationFile.ReadText(file, TextWriter.Null) == session.Text)
            {
                directory.Delete(recursive: true);
            }
            else
            {
                Console.Error.WriteLine($"Your edit is saved in {file}");
            }
        }
    }

    private static async Task<int> EditAsync(EditSession session, string file, CancellationToken cancellation)
    {
        string editor = Variables.Select(Environment.GetEnvironmentVariable).FirstOrDefault(value => !string.IsNullOrEmpty(value)) ?? "vi";
        int code = ExitCode.Refused;
        for (string? choice = "e"; choice is "e" or "f"; choice = code == ExitCode.Done ? null : await AskAsync(cancellation))
        {
            if (choice == "e")
            {
                using Process process = Process.Start("/bin/sh", ["-c", $"{editor} \"$1\"", "sh", file]);
                await process.WaitForExitAsync(cancellation);
                if (process.ExitCode != 0)
                {
                    return session.Refuse($"the editor `{editor}` exited with status {process.ExitCode}");
                }
            }

            code = ConfigurationFile.ReadText(file, Console.Error) is { } text
                ? await (session with { IsForced = session.IsForced || choice == "f" }).SubmitAsync(text, cancellation)
                : ExitCode.Refused;
            if (code != ExitCode.Done && await session.IsOutdatedAsync(cancellation))
            {
                break;
            }
        }

        return code;
    }

    private static async Task<string?> AskAsync(CancellationToken cancellation)
    {
        if (Console.IsInputRedirected)
        {
            return null;
        }

        Console.Error.Write("Edit again (e), force despite warnings (f), or quit (q)? ");
        return (await Task.Run(Console.ReadLine, cancellation).WaitAsync(cancellation))?.Trim();
    }
}
