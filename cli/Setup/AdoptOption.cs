using System.CommandLine;
using Quorate.Hosting.Files;

namespace Quorate.Cli.Setup;

/// <summary><c>--adopt</c> of init and join. It leaves a file that the node's executor reads at its first start.</summary>
internal static class AdoptOption
{
    private const string NodeDirectory = "/var/lib/quorate-node";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static Option<bool> Create() =>
        new("--adopt") { Description = "Take over the services that run on this machine instead of stopping them." };

    /// <summary>Has no effect once the node has run: the file would then apply to a later boot.</summary>
    /// <param name="steps">Prints the step, and skips it in a dry run.</param>
    /// <param name="directory">Holds the state directories of guard and executor.</param>
    public static Task ApplyAsync(SetupSteps steps, string directory = NodeDirectory)
    {
        if (Directory.Exists(Path.Combine(directory, "guard")))
        {
            Console.WriteLine("--adopt changes nothing now, because this node has already been started.");
            return Task.CompletedTask;
        }

        return steps.RunAsync("keep the running services for adoption", () =>
        {
            string executor = Path.Combine(directory, "executor");
            Directory.CreateDirectory(directory, Private | UnixFileMode.UserExecute);
            Directory.CreateDirectory(executor, Private | UnixFileMode.UserExecute);
            DurableFile.Replace(Path.Combine(executor, "adopt"), [], Private);
            return Task.CompletedTask;
        });
    }
}
