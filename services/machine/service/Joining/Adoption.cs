namespace Quorate.Machine.Service.Joining;

/// <summary><c>--adopt</c> of init and join. It leaves a file that the node's executor reads at its first start.</summary>
internal static class Adoption
{
    private const string NodeDirectory = "/var/lib/quorate-node";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Has no effect once the node has run: the file would then apply to a later boot.</summary>
    public static Task ApplyAsync(SetupSteps steps, LocalMachine machine)
    {
        if (machine.Host.Exists(Path.Combine(NodeDirectory, "guard")))
        {
            machine.Host.Log(LogEvent.Progress, "--adopt changes nothing now, because this node has already been started.");
            return Task.CompletedTask;
        }

        return steps.RunAsync("keep the running services for adoption", () =>
        {
            Directory.CreateDirectory(NodeDirectory, Private);
            Directory.CreateDirectory($"{NodeDirectory}/executor", Private);
            machine.Host.Write(new($"{NodeDirectory}/executor/adopt", "", "root"));
            return Task.CompletedTask;
        });
    }
}
