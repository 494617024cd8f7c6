using System.Security.Cryptography.X509Certificates;
using MassTransit;
using Quorate.Client.Bus;
using RabbitMQ.Client;

namespace Quorate.Client.MassTransit;

/// <summary>The connection settings of a bus that may use any of a cluster's brokers.</summary>
internal sealed class BrokerHosts
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private readonly ConnectionFactory[] _brokers;

    public BrokerHosts(BusCredentials credentials)
    {
        X509Certificate2Collection authorities = [];
        authorities.ImportFromPem(credentials.CertificateAuthority);
        if (credentials.CertificateAuthority is not null && authorities.Count == 0)
        {
            throw new ArgumentException("the certificate authority must be the text of a PEM file", nameof(credentials));
        }

        _brokers = Brokers.CreateFactories(credentials.Addresses, ConnectTimeout, authorities);
        if (_brokers.DistinctBy(broker => (broker.UserName, broker.Password, broker.VirtualHost)).Count() > 1)
        {
            throw new ArgumentException("all addresses must have the same login and virtual host", nameof(credentials));
        }
    }

    public string Login => _brokers[0].UserName;

    public void Configure(IRabbitMqBusFactoryConfigurator bus)
    {
        ConnectionFactory first = _brokers[0];
        bus.Host(first.HostName, (ushort)first.Endpoint.Port, first.VirtualHost, host =>
        {
            host.Username(first.UserName);
            host.Password(first.Password);
            host.Heartbeat(first.RequestedHeartbeat);
            host.RequestedConnectionTimeout(ConnectTimeout);
            // UseCluster would expect one host name in all certificates, and would back off after each broker that is down.
            host.OnRefreshConnectionFactory = factory =>
            {
                factory.EndpointResolverFactory = _ => new DefaultEndpointResolver(_brokers.Select(broker => broker.Endpoint));
                return Task.CompletedTask;
            };
        });
    }
}
