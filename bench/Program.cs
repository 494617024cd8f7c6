using BenchmarkDotNet.Running;
using Quorate.Bench;

// `--quick` prints one line of milliseconds for each case in a few seconds; without it BenchmarkDotNet measures properly.
if (args is ["--quick"])
{
    QuickRun.Print();
    return 0;
}

if (args is ["--chains"])
{
    QuickRun.PrintChains();
    return 0;
}

if (args is ["--executors", var bus, var quorumUrls, .. var nodes])
{
    return await SimulatedNodes.RunAsync(bus, quorumUrls, nodes);
}

BenchmarkSwitcher.FromAssembly(typeof(PlannerBenchmark).Assembly).Run(args);
return 0;
