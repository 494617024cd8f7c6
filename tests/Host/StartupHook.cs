using System.Diagnostics;
using Quorate.Tests.Host;

/// <summary>The runtime calls this type, which must have no namespace, before the program's own entry point.</summary>
internal static class StartupHook
{
    public static void Initialize() => DiagnosticListener.AllListeners.Subscribe(new FaultInjection());
}
