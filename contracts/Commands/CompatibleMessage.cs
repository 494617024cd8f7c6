using Quorate.Contracts.V1;

namespace Quorate.Contracts.Commands;

/// <summary>The form of a command that schedulers of 0.4.0 also understand. Old and new schedulers consume the same queue.</summary>
internal static class CompatibleMessage
{
    public static IServiceCommand Of(IServiceCommand command) => command switch
    {
        BanService ban => Relocation(ban) with { Ban = ban.Node, BanSeconds = ban.Seconds },
        UnbanService unban => Relocation(unban) with { Unban = unban.Node },
        _ => command,
    };

    private static RelocateService Relocation(IServiceCommand command) =>
        new() { RequestId = command.RequestId, ExpiresAt = command.ExpiresAt, Service = command.Service };
}
