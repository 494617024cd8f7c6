using Quorate.Machine.Core.Layout;
using Quorate.Machine.Core.Repair;
using Quorate.Machine.Service.Engines;
using Quorate.Machine.Service.Host;
using Quorate.Tests.Simulation.Sites;

namespace Quorate.Tests.Simulation.Upkeep;

/// <summary>A server's independent broker. Its start needs processor time, and makes no progress if the data is damaged.</summary>
internal sealed class SimulatedBroker(Site site, SiteMachine machine)
{
    private const int StartWork = 2_000;
    private const int Slowdown = 40;

    private int _process;
    private int _work;
    private bool _isStopped;

    public bool Works => machine.IsUp && !_isStopped && !Hangs && !IsDamaged && _work >= StartWork;

    public bool Hangs { get; set; }

    public bool IsDamaged { get; set; }

    private bool IsRebuilding { get; set; }

    public void Switch(bool isOn) =>
        (_process, _work, _isStopped, Hangs) = (_process + 1, site.World.Now == 0 ? StartWork : 0, !isOn, false);

    public void Run(int milliseconds)
    {
        _work += Works || IsDamaged || Hangs ? 0 : milliseconds / (machine.Service!.IsStarved ? Slowdown : 1);
        IsRebuilding &= !Works;
    }

    public IEngineRepair RepairOn(LocalMachine local) => new Checks(this, new(local.Host.Time, local.Host.ReadKernel, EngineUnit.Broker));

    private void Discard()
    {
        if (!IsDamaged || site.Servers.Any(other => other.Service!.Broker.IsRebuilding))
        {
            site.World.Violate($"{machine.Name} discards its broker {(IsDamaged ? "together with another server" : "needlessly")}");
        }

        (IsDamaged, IsRebuilding) = (false, true);
        Switch(isOn: true);
    }

    /// <summary>Gives the shipped rules the facts that <c>BrokerRepair</c> gets from RabbitMQ and from the kernel.</summary>
    private sealed class Checks(SimulatedBroker broker, RepairClock clock) : IEngineRepair
    {
        private StartProgress? _start;

        public EngineUnit Unit => EngineUnit.Broker;

        public Task<Diagnosis> DiagnoseAsync(bool mayChange)
        {
            TimeSpan demand = TimeSpan.FromMilliseconds(broker._work) + clock.EngineStalls;
            _start = broker._work < StartWork ? StartProgress.After(_start, broker._process, demand, clock.Read()) : null;
            return Task.FromResult(new BrokerSituation(broker.Works ? BrokerState.Works : BrokerState.Down, [])
            {
                IsIndependent = true, IsStarting = _start is not null, IsLoading = _start is { IsAdvancing: true },
            }.Diagnose());
        }

        public Task RebuildAsync()
        {
            _start = null;
            broker.Discard();
            return Task.CompletedTask;
        }

        public Task<bool> WorksAsync(string server) => Task.FromResult(broker.Works);
    }
}
