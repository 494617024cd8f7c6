namespace Quorate.Machine.Core.Layout;

/// <summary>TCP ports. Those of the engines are not their defaults, so that a machine's own instances can keep running.</summary>
internal static class Ports
{
    public const int Scheduler = 8080;
    public const int Quorum = 8081;
    public const int Executor = 8082;
    public const int Rmtab = 8083;
    public const int Setup = 8084;
    public const int Pair = 8085;
    public const int SchedulerLocal = 8090;
    public const int QuorumLocal = 8091;
    public const int Etcd = 2389;
    public const int EtcdPeer = 2390;
    public const int EtcdRoute = 2391;
    public const int Postgres = 5442;
    public const int Patroni = 8018;
    public const int Amqp = 5681;
    public const int AmqpDirect = 5682;
    public const int Erlang = 25682;
    public const int Epmd = 4379;
}
