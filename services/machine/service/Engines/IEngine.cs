using Quorate.Machine.Service.Engines.Broker;
using Quorate.Machine.Service.Engines.Database;
using Quorate.Machine.Service.Engines.Etcd;

namespace Quorate.Machine.Service.Engines;

/// <summary>The life cycle of this machine's instance of etcd, PostgreSQL or RabbitMQ. Every step is safe to repeat.</summary>
internal interface IEngine
{
    EngineUnit Unit { get; }

    /// <summary>The engines that this machine runs, in start order.</summary>
    static IEngine[] Of(LocalMachine machine) => Array.FindAll<IEngine>(
        [new EtcdEngine(machine), new DatabaseEngine(machine), new BrokerEngine(machine)],
        engine => machine.Layout.Role.Engines().Contains(engine.Unit));

    IEngineRepair CreateRepair();

    /// <summary>Starts the instance, and adds it to the sponsor's cluster. Without a sponsor it founds one.</summary>
    Task JoinAsync(string? sponsor);

    /// <summary>Applies the settings of a changed layout.</summary>
    Task AdaptAsync();

    Task ReloadCertificateAsync();

    /// <summary>Moves what the instance leads to the other servers, before it stops.</summary>
    Task HandOverAsync();

    /// <summary>Removes the instance of a machine that has left.</summary>
    Task ForgetAsync(string node);
}
