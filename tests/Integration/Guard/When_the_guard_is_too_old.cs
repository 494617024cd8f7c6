using Quorate.Contracts;
using Quorate.Executor.Core.Guarding;
using Quorate.Executor.Service.Guard;

namespace Quorate.Tests.Integration.Guard;

/// <summary>A guard keeps running while its package is upgraded, and can then start an executor of a later release.</summary>
public sealed class When_the_guard_is_too_old
{
    [Fact]
    public void The_executor_names_the_release_to_install_first()
    {
        GuardReport.Hello hello = new()
        {
            Protocol = GuardLine.ProtocolVersion,
            Node = new NodeName("n1"),
            Incarnation = new Incarnation("i1"),
            ProvenEnded = [],
            StopDeadlineMilliseconds = 1_000,
            IsSelfFencing = false,
            BootTimeMilliseconds = 1,
            LeaseDeadlineMilliseconds = 0,
            Containment = "processes",
            ChecksInstallation = true,
            Entries = 0,
        };
        GreetingReader reader = new();

        InvalidDataException refusal = Assert.Throws<InvalidDataException>(() => reader.Take(hello));

        Assert.Contains("install 0.5.0 first", refusal.Message, StringComparison.Ordinal);
        Assert.NotNull(reader.Take(hello with { FindsStarters = true }));
    }
}
