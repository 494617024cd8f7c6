using Quorate.Contracts;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Clones;
using Quorate.Executor.Core.Tools;
using Quorate.Hosting.Files;
using Quorate.Hosting.Timing;

namespace Quorate.Executor.Guard.Clones;

/// <summary><c>quorate-guard --tool NAME ARGUMENT...</c>: one call of an agent's tool, or of a DRBD handler.</summary>
internal static class ToolProgram
{
    private const int Failed = 1;
    private const long FenceTimeMaxMilliseconds = 90_000;

    private static readonly TimeSpan FencePoll = TimeSpan.FromMilliseconds(100);

    public static async Task<int> RunAsync(string tool, string[] arguments, BootClock clock)
    {
        try
        {
            string file = Require(ToolDirectory.FileVariable);
            if (tool is "drbd-fence" or "drbd-unfence")
            {
                return await HandleDrbdAsync(file, Require("DRBD_RESOURCE"), isFence: tool == "drbd-fence", clock);
            }

            ToolCall call = new(tool, [.. arguments], Environment.GetEnvironmentVariable, clock.Now);
            LocalAttributes empty = LocalAttributes.Empty(new NodeName(Require(OnNode.Variable)));
            ToolResult result = new(empty);
            Update(file, empty, attributes => (result = AgentTools.Run(call, attributes)).Next);
            await Console.Out.WriteAsync(result.Output);
            await Console.Error.WriteAsync(result.Error);
            return result.ExitCode;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"{tool}: {failure.Message}");
            return Failed;
        }
    }

    /// <summary>The scheduler stores a write only from an online incarnation, so a stored claim comes from a lease holder.</summary>
    private static async Task<int> HandleDrbdAsync(string file, string resource, bool isFence, BootClock clock)
    {
        LocalAttributes Read() => LocalAttributes.Parse(SharedFile.Read(file)) ?? throw new IOException($"{file} is missing or damaged");
        Update(file, Read(), attributes => isFence ? DrbdFencing.Claim(attributes, resource) : DrbdFencing.Clear(attributes, resource));
        for (long deadline = clock.Now + FenceTimeMaxMilliseconds; isFence; await clock.DelayAsync(FencePoll))
        {
            if ((DrbdFencing.Verdict(Read(), resource) ?? (clock.Now < deadline ? null : DrbdFencing.Failed)) is { } verdict)
            {
                return verdict;
            }
        }

        return 0;
    }

    private static void Update(string file, LocalAttributes ifMissing, Func<LocalAttributes, LocalAttributes> change) =>
        SharedFile.Update(file, text =>
        {
            LocalAttributes before = LocalAttributes.Parse(text) ?? ifMissing;
            return change(before) is var after && ReferenceEquals(after, before) ? null : after.Format();
        });

    private static string Require(string variable) =>
        Environment.GetEnvironmentVariable(variable) ?? throw new IOException($"{variable} is not set");
}
