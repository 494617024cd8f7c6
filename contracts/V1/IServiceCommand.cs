namespace Quorate.Contracts.V1;

/// <summary>A command about one service.</summary>
public interface IServiceCommand : ICommand
{
    /// <summary>The service. A name without ':' means <c>service:NAME</c>.</summary>
    ServiceName Service { get; }

    /// <summary>The target node, if the command takes one. Null lets the scheduler choose.</summary>
    NodeName? Node { get; }
}
