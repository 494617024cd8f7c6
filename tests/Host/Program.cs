using System.Diagnostics;
using System.Reflection;
using Quorate.Tests.Host;

// ./lab starts this program through a link named after a daemon, so that the process has the daemon's name.
string name = Path.GetFileName(File.ReadAllText("/proc/self/cmdline").Split('\0')[0]);
if (name is not ("quorate-quorum" or "quorate-scheduler" or "quorate-executor"))
{
    Console.Error.WriteLine("test host: start it through a link named quorate-quorum, quorate-scheduler or quorate-executor");
    return 2;
}

Assembly daemon = Assembly.Load(name);
Assembly.SetEntryAssembly(daemon);
using IDisposable injection = DiagnosticListener.AllListeners.Subscribe(new FaultInjection());
return daemon.EntryPoint?.Invoke(null, [args]) as int? ?? 1;
