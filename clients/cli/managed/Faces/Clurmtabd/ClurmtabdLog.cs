using System.Collections.Immutable;
using Quorate.Contracts.Catalogue;
using Quorate.Rmtab.Service.MountPoints;

namespace Quorate.Cli.Faces.Clurmtabd;

/// <summary>What <c>clurmtabd</c> says: on standard error, and as a daemon in the system's log too.</summary>
/// <param name="isLogged">Whether the system's log gets it.</param>
internal sealed class ClurmtabdLog(bool isLogged)
{
    private const string Program = "clurmtabd";

    private ImmutableHashSet<string> _lasting = [];

    /// <summary>The number of the mildest severity that is still told.</summary>
    public int Level { get; private set; } = (int)MessageSeverity.Info;

    /// <summary>Changes the level; one that nobody knows is #20, and the old one stays.</summary>
    public async Task SetLevelAsync(string? typed)
    {
        if (typed is null)
        {
            return;
        }

        if (SystemLog.FindSeverity(typed) is { } number)
        {
            Level = number;
            return;
        }

        await SayAsync(CatalogueMessage.LogLevelNotSet);
    }

    /// <summary>Says a numbered message.</summary>
    public Task SayAsync(CatalogueMessage message, params ReadOnlySpan<object?> values) =>
        SayAsync((int)MessageCatalogue.Of(message).Severity, MessageText.Format(message, values));

    /// <summary>Says what a look at the mount point raised, and nothing that the look before said already.</summary>
    public async Task SayNewAsync(ImmutableArray<RaisedMessage> raised)
    {
        ImmutableHashSet<string> before = _lasting;
        _lasting = [];
        foreach (RaisedMessage message in raised)
        {
            string text = MessageText.Format(message.Message, [.. message.Arguments]);
            _lasting = _lasting.Add(text);
            if (!before.Contains(text))
            {
                await SayAsync((int)MessageCatalogue.Of(message.Message).Severity, text);
            }
        }
    }

    /// <summary>Says something that has no number.</summary>
    /// <param name="severity">From 0, the worst, to 7, of interest only to who looks for an error.</param>
    /// <param name="text">One line.</param>
    public async Task SayAsync(int severity, string text)
    {
        if (severity > Level)
        {
            return;
        }

        await Console.Error.WriteLineAsync(text);
        if (isLogged)
        {
            await SystemLog.WriteAsync(Program, SystemLog.Severities[severity], text, CancellationToken.None);
        }
    }
}
