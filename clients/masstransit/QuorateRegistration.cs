using MassTransit;

namespace Quorate.Client.MassTransit;

/// <summary>Connects MassTransit to a cluster.</summary>
public static class QuorateRegistration
{
    private const int NameLengthMax = 64;

    /// <summary>
    /// Uses the cluster's brokers as the transport, in place of <c>UsingRabbitMq</c>. The bus verifies their certificates, reconnects to
    /// whichever accepts it, and gives each registered consumer the durable queue <c>ROLE.NAME.CONSUMER</c>.
    /// </summary>
    /// <param name="registration">The argument of <c>AddMassTransit</c>.</param>
    /// <param name="name">Your program's name: 1 to 64 letters, digits and hyphens. Processes of the same name share their queues.</param>
    /// <param name="credentials">The brokers and the login.</param>
    /// <param name="configure">Further settings, applied before the consumers' endpoints are configured.</param>
    /// <exception cref="ArgumentException">The name, the role, an address or the certificate authority is invalid.</exception>
    public static void UsingQuorate(
        this IBusRegistrationConfigurator registration, string name, BusCredentials credentials,
        Action<IBusRegistrationContext, IRabbitMqBusFactoryConfigurator>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(credentials);
        if (name is not { Length: > 0 and <= NameLengthMax } || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-'))
        {
            throw new ArgumentException($"the name must have 1 to {NameLengthMax} letters, digits and hyphens", nameof(name));
        }

        if (credentials.Role is not ("operator" or "responder" or "observer"))
        {
            throw new ArgumentException("the role must be operator, responder or observer", nameof(credentials));
        }

        string? token = credentials.Role != "responder" ? null
            : credentials.Token ?? throw new ArgumentException("a responder needs an API token; set Token", nameof(credentials));
        BrokerHosts hosts = new(credentials);
        string ownPrefix = $"{credentials.Prefix}{credentials.Role}.{name}.";
        registration.UsingRabbitMq((context, bus) =>
        {
            hosts.Configure(bus);
            ClusterTopology.Configure(bus, credentials.Prefix ?? "", ownPrefix, isResponder: token is not null);
            OutgoingMessages outgoing = new(hosts.Login, token);
            bus.ConnectSendObserver(outgoing);
            bus.ConnectPublishObserver(outgoing);
            configure?.Invoke(context, bus);
            bus.ConfigureEndpoints(context, new DefaultEndpointNameFormatter(ownPrefix, includeNamespace: false));
        });
    }
}
