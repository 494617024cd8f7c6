using System.Collections;
using Quorate.Executor.Guard.Containment;
using Quorate.Executor.Guard.Native;
using Quorate.Hosting.Processes;

namespace Quorate.Executor.Guard.Session;

/// <summary>Starts an executor as a contained child process.</summary>
internal sealed class ExecutorLauncher(GuardOptions options, IContainment containment, Children children)
{
    private const int StandardError = 2;

    public ExecutorChild Start()
    {
        PipePair toExecutor = PipePair.Create(isReadNonBlocking: false);
        PipePair fromExecutor = PipePair.Create(isReadNonBlocking: false);
        try
        {
            List<string> environment = [containment.Mark(ContainedGroup.Executor)];
            foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
            {
                if (variable.Key is not (ProcessMark.Variable or Systemd.NotifyVariable
                    or LoopWatchdog.TimeoutVariable or LoopWatchdog.ProcessVariable or LoopWatchdog.FileVariable))
                {
                    environment.Add($"{variable.Key}={variable.Value}");
                }
            }

            string[] arguments = containment.Open(ContainedGroup.Executor) is { } entrance
                ? ["/bin/sh", "-c", "echo 0 >\"$1\" || exit 125; shift; exec \"$@\"", "quorate-run", entrance, .. options.Executor]
                : [.. options.Executor];
            arguments = GuardPriority.ForExecutor(arguments);
            Child child = children.Spawn(arguments, environment, toExecutor.ReadEnd, fromExecutor.WriteEnd, StandardError);
            return new(child.Id, new ExecutorSession(fromExecutor.ReadEnd, toExecutor.WriteEnd), child.Exited, () => children.Kill(child));
        }
        finally
        {
            _ = Libc.Close(toExecutor.ReadEnd);
            _ = Libc.Close(fromExecutor.WriteEnd);
        }
    }
}
