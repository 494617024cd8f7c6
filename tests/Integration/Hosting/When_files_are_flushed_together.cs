using Quorate.Hosting.Files;

namespace Quorate.Tests.Integration.Hosting;

public sealed class When_files_are_flushed_together
{
    private const int Files = 3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task The_flushes_overlap_and_end_before_the_commit_and_a_failure_concerns_only_its_file()
    {
        using ManualResetEventSlim begun = new(), queued = new();
        using CountdownEvent flushing = new(Files);
        int flushed = 0;
        List<int> commits = [];
        DiskWriter writer = new(() => commits.Add(flushed));
        writer.Queue("earlier", () =>
        {
            begun.Set();
            queued.Wait(Timeout);
            return null;
        });
        Assert.True(begun.Wait(Timeout));

        Task<Exception?>[] writes =
            [.. Enumerable.Range(0, Files).Select(file => writer.WriteAsync($"{file}", () => () => Flush(file), Timeout))];
        writer.Close(); // prevents the retry
        queued.Set();

        Assert.Equal([null, "full", null], (await Task.WhenAll(writes)).Select(failure => failure?.Message));
        Assert.Equal([Files - 1], commits);

        void Flush(int file)
        {
            flushing.Signal();
            if (!flushing.Wait(Timeout) || file == 1)
            {
                throw new IOException("full");
            }

            Interlocked.Increment(ref flushed);
        }
    }
}
