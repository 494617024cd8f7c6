using System.Diagnostics;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;
using Quorate.Hosting;
using Quorate.Hosting.Processes;
using Quorate.Tests.Integration.Guard;

namespace Quorate.Tests.Integration.Hosting;

/// <summary>Source: docs/monitoring.md, Logs.</summary>
public sealed class When_a_program_writes_its_log
{
    private const string Time = @"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z ";

    [Theory]
    [InlineData(LogLevel.Information, "info", 6)]
    [InlineData(LogLevel.Warning, "warn", 4)]
    [InlineData(LogLevel.Error, "fail", 3)]
    [InlineData(LogLevel.Critical, "crit", 2)]
    public void The_layout_is_the_same_with_and_without_a_logger(LogLevel level, string name, int priority)
    {
        const string Expected = "Quorate.Example[33] two lines";
        LogEntry<string> entry = new(level, "Quorate.Example", 33, "two\nlines", null, static (text, _) => text);

        string[] plain = [Format(ConsoleFormatterNames.Simple, entry), LogLayout.Format(name, entry.Category, 33, entry.State, false)];
        string[] journal = [Format(ConsoleFormatterNames.Systemd, entry), LogLayout.Format(name, entry.Category, 33, entry.State, true)];

        Assert.All(plain, line => Assert.Matches($"{Time}{name}: {Regex.Escape(Expected)}$", line));
        Assert.All(journal, line => Assert.Equal($"<{priority}>{Expected}", line));
    }

    [Fact]
    public async Task The_guard_uses_the_layout()
    {
        GuardedNode node = new() { Containment = "processes" };

        await using (node.Serve())
        {
            await GuardedNode.UntilAsync(() => node.Log.Any(line => line.Contains("[1401]", StringComparison.Ordinal)), "the guard starts");
        }

        await node.RemoveAsync();
        Assert.All(node.Log, line => Assert.Matches($@"{Time}(info|warn): Quorate\.Executor\.Guard\[\d+\] n1: \S", line));
    }

    [Theory]
    [InlineData("quorate-quorum")]
    [InlineData("quorate-scheduler")]
    [InlineData("quorate-executor")]
    [InlineData("quorate-rmtab")]
    public async Task Invalid_settings_are_reported_in_the_layout(string program)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(60));
        ProcessStartInfo start = new(Path.Combine(AppContext.BaseDirectory, program), ["--Quorate:Bus=invalid"])
        {
            RedirectStandardInput = true,
            RedirectStandardError = true,
        };

        using Process process = Assert.IsType<Process>(Process.Start(start));
        using CancellationTokenRegistration kill = limit.Token.Register(process.Kill);
        process.StandardInput.Close();
        string[] lines = (await process.StandardError.ReadToEndAsync()).TrimEnd().Split('\n');
        await process.WaitForExitAsync();

        Assert.Equal(ProgramRun.ExitUnusableSettings, process.ExitCode);
        Assert.All(lines, line => Assert.Matches($@"{Time}crit: Quorate\.Hosting\.ProgramRun\[(1541|8)\] \S", line));
        Assert.Contains(lines, line => line.Contains("Quorate:Bus must be", StringComparison.Ordinal));
    }

    private static string Format(string formatter, LogEntry<string> entry)
    {
        using ServiceProvider services = new ServiceCollection().AddLogging(static log => log.AddQuorateConsole()).BuildServiceProvider();
        using StringWriter line = new();
        services.GetServices<ConsoleFormatter>().Single(known => known.Name == formatter).Write(entry, null, line);
        return line.ToString().TrimEnd('\n');
    }
}
