using System.Text;
using Quorate.Executor.Guard.Native;
using Quorate.Hosting.Processes;

namespace Quorate.Executor.Guard;

/// <summary>
/// The guard's log: one line an event on standard error, in the <see cref="LogLayout"/>. A thread of its own writes, and lines
/// that do not fit are counted and dropped: a full pipe must never keep a guard from its deadline. The library's logging is left
/// out to start fast and stay small.
/// </summary>
internal sealed class LogWriter : IDisposable
{
    private const string Category = "Quorate.Executor.Guard";
    private const int LinesMax = 1024;
    private const int TextMax = 4096;
    private const int StandardError = 2;

    private static readonly TimeSpan FlushTimeMax = TimeSpan.FromMilliseconds(500);

    private readonly BoundedQueue<string> _lines = new(LinesMax);
    private readonly string _node;
    private readonly Thread _writer;
    private readonly bool _isJournal = Systemd.LogsToJournal();
    private long _dropped;

    public LogWriter(string node)
    {
        _node = node;
        _writer = new Thread(Write) { IsBackground = true, Name = "log" };
        _writer.Start();
    }

    /// <summary>A line as it is, for the usage text.</summary>
    public void Plain(string line) => _lines.TryAdd($"{line}\n");

    /// <summary>Waits a bounded time until all lines are out.</summary>
    public void Dispose()
    {
        _lines.End();
        _writer.Join(FlushTimeMax);
    }

    public void Add(string level, int number, string text)
    {
        if (!_lines.TryAdd(Format(level, number, text)))
        {
            Interlocked.Increment(ref _dropped);
        }
    }

    private string Format(string level, int number, string text) =>
        LogLayout.Format(level, Category, number, $"{_node}: {text[..Math.Min(text.Length, TextMax)]}", _isJournal) + "\n";

    private unsafe void Write()
    {
        while (_lines.TryTake(out string? line))
        {
            long dropped = Interlocked.Exchange(ref _dropped, 0);
            byte[] bytes = Encoding.UTF8.GetBytes(dropped > 0 ? Format("warn", 1433, $"{dropped} log lines dropped") + line : line);
            fixed (byte* first = bytes)
            {
                _ = Libc.Write(StandardError, first, (nuint)bytes.Length);
            }
        }
    }
}
