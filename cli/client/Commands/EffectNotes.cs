using Quorate.Contracts;
using Quorate.Scheduler.Core.Diagnostics;

namespace Quorate.Cli.Commands;

/// <summary>Effects of a successful command that its name does not suggest.</summary>
internal static class EffectNotes
{
    /// <summary>Returns the note, or null if there is nothing to add.</summary>
    /// <param name="what">The command, such as <c>stop service:web</c>.</param>
    /// <param name="reply">Its result.</param>
    /// <param name="target">The node that it named, if any.</param>
    public static string? Of(string what, CommandReply reply, string? target) => what.Split(' ', 2) switch
    {
        ["disable" or "stop", var service] when reply.Result == ResultCode.Warning =>
            $"the service may still be running, although the exit status is 0. See: quorate why {Word(service.Split("--hold ")[^1])}",
        ["stop", [not '-', ..] service] =>
            $"a stop lasts only until a node joins or leaves. To keep the service stopped, run: quorate disable {Word(service)}",
        ["enable" or "relocate" or "migrate", var service] when target is not null && reply.Owner is { } owner && owner.Value != target =>
            $"it runs on {owner}, not on {target}. See: quorate why {Word(service)}",
        ["freeze", var service] => $"it is not recovered or moved after a failure until you run: quorate unfreeze {Word(service)}",
        ["drain", var node] => $"{node} stays drained, also after a reboot, until you run: quorate undrain {ShellWord.Quote(node)}",
        ["lock"] => "no service starts or fails over until you run quorate unlock, or until quorum is lost and regained",
        ["maintenance", "on"] => "nothing is recovered or fenced until you run: quorate maintenance off",
        _ => null,
    };

    private static string Word(string service) => ShellWord.Of(new ServiceName(service));
}
