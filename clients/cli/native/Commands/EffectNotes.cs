using Quorate.Contracts;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Cli.Commands;

/// <summary>Effects of a successful command that its name does not suggest.</summary>
internal static class EffectNotes
{
    /// <summary>Returns the note, or null if there is nothing to add.</summary>
    /// <param name="what">The command, such as <c>stop service:web</c>.</param>
    public static string? Of(string what) => what.Split(' ', 2) switch
    {
        ["freeze", var service] => $"it is not recovered or moved after a failure until you run: quorate unfreeze {Word(service)}",
        ["drain", var node] => $"{node} stays drained, also after a reboot, until you run: quorate undrain {ShellWord.Quote(node)}",
        ["lock"] => "no service starts or fails over until you run quorate unlock, or until quorum is lost and regained",
        ["maintenance", "on"] => "nothing is recovered or fenced until you run: quorate maintenance off",
        _ => null,
    };

    private static string Word(string service) => ShellWord.Of(new ServiceName(service));
}
