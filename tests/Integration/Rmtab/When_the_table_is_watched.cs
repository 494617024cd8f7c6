using Quorate.Rmtab.Service.Tables;
using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Rmtab;

public sealed class When_the_table_is_watched : IDisposable
{
    private readonly NfsNode _node = new();
    private readonly ManualTimeProvider _clock = new();
    private readonly CancellationTokenSource _patience = new(TimeSpan.FromSeconds(60));

    public void Dispose()
    {
        _patience.Dispose();
        _node.Dispose();
    }

    [Fact]
    public async Task A_mount_is_noticed_at_once_and_more_of_them_are_waited_for()
    {
        using TableWatch watch = new(_node.Table, clock: _clock);
        Task<bool> wait = watch.WaitAsync(_patience.Token);

        _node.Append(_node.Line("10.0.0.1"));
        await _clock.UntilSomebodyWaitsWithinAsync(TableWatch.Settling, _patience.Token);
        _node.Append(_node.Line("10.0.0.2"));

        Assert.False(wait.IsCompleted);
        _clock.Advance(TableWatch.Settling);
        Assert.True(await wait);
    }

    [Fact]
    public async Task An_unmount_is_noticed_though_it_arrives_as_a_rename()
    {
        File.WriteAllText($"{_node.TablePath}.tmp", "");
        using TableWatch watch = new(_node.Table, clock: _clock);
        Task<bool> wait = watch.WaitAsync(_patience.Token);

        File.Move($"{_node.TablePath}.tmp", _node.TablePath);
        await _clock.UntilSomebodyWaitsWithinAsync(TableWatch.Settling, _patience.Token);
        _clock.Advance(TableWatch.Settling);

        Assert.True(await wait);
    }

    [Theory]
    [InlineData(null, 2)]
    [InlineData(0.1, 1)]
    [InlineData(5.0, 5)]
    [InlineData(60.0, 10)]
    public async Task Without_a_notification_it_is_time_to_look_after_the_interval(double? set, int seconds)
    {
        using TableWatch watch = new(_node.Table, set is { } given ? TimeSpan.FromSeconds(given) : null, _clock);
        Task<bool> wait = watch.WaitAsync(_patience.Token);

        Assert.Equal(TimeSpan.FromSeconds(seconds), await _clock.UntilSomebodyWaitsWithinAsync(TableWatch.IntervalMax, _patience.Token));
        _clock.Advance(TimeSpan.FromSeconds(seconds));
        Assert.False(await wait);
    }

    [Fact]
    public async Task A_directory_that_comes_later_is_watched_from_then_on()
    {
        Directory.Delete(_node.NfsDirectory);
        using TableWatch watch = new(_node.Table, clock: _clock);
        string? problem = watch.Problem;
        Task<bool> first = watch.WaitAsync(_patience.Token);
        Directory.CreateDirectory(_node.NfsDirectory);
        _clock.Advance(TableWatch.IntervalDefault);
        bool isWritten = await first;

        Task<bool> second = watch.WaitAsync(_patience.Token);
        _node.Append("");
        await _clock.UntilSomebodyWaitsWithinAsync(TableWatch.Settling, _patience.Token);
        _clock.Advance(TableWatch.Settling);

        Assert.Equal(("No such file or directory", false), (problem, isWritten));
        Assert.True(await second);
        Assert.Null(watch.Problem);
    }
}
