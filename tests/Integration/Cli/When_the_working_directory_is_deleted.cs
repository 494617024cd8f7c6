namespace Quorate.Tests.Integration.Cli;

public sealed class When_the_working_directory_is_deleted
{
    [Fact]
    public async Task A_command_still_looks_for_its_cluster()
    {
        const string Script = """cd "$(mktemp -d)" && rmdir "$PWD" && exec "$0" status""";
        Dictionary<string, string> environment = new() { ["QUORATE_API"] = "no address" };

        CommandEnd end = await CommandProcess.RunProgramAsync(
            "/bin/sh", environment, "-c", Script, Path.Combine(AppContext.BaseDirectory, "quorate"));

        Assert.Contains("QUORATE_API", end.Error, StringComparison.Ordinal);
    }
}
