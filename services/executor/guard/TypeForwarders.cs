using System.Runtime.CompilerServices;

// Programs compiled against 0.1.0 look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(Quorate.Hosting.Processes.LeftoverProcesses))]
[assembly: TypeForwardedTo(typeof(Quorate.Hosting.Processes.ProcessEnvironment))]
[assembly: TypeForwardedTo(typeof(Quorate.Hosting.Processes.ProcessStat))]
