using Quorate.Contracts.V1;

namespace Quorate.Contracts.Commands;

/// <summary>The arguments of any service command, whichever fields of its message hold them.</summary>
internal sealed record ServiceArguments(string Id, ServiceName Service, NodeName? Node, int? Seconds = null, string? Resource = null)
{
    public bool? IsForced { get; init; }

    public NodeName RequiredNode => Node ?? throw new ArgumentException("the command needs a node");

    public static ServiceArguments Of(IServiceCommand command)
    {
        ServiceArguments common = new(command.RequestId, command.Service, command.Node);
        return command switch
        {
            BanService ban => common with { Seconds = ban.Seconds },
            RelocateService { Ban: { } node } ban => common with { Node = node, Seconds = ban.BanSeconds },
            RelocateService { Unban: { } node } => common with { Node = node },
            RelocateService move => common with { IsForced = move.IsForced },
            RestartService restart => common with { Resource = restart.Resource },
            _ => common,
        };
    }
}
