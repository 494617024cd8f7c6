using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Asks libvirt for a guest by name. VirtualDomain reports "stopped" whenever it cannot read the guest's definition.</summary>
internal sealed class GuestCheck(CheckContext context, string uri)
{
    /// <summary>The part of the stop timeout that is kept for destroying a guest that does not shut down.</summary>
    private static readonly TimeSpan DestroyTime = TimeSpan.FromSeconds(5);

    private readonly string[] _virsh = uri.Length == 0 ? ["virsh"] : ["virsh", $"--connect={uri}"];

    /// <summary>Checks the guest of a VirtualDomain resource.</summary>
    /// <param name="names">The names recorded at start.</param>
    /// <param name="wasStarted">True if the journal says that the service may run here.</param>
    public async Task<Finding> InspectDefinedAsync(GuestNames names, bool wasStarted)
    {
        string? recorded = names.Find(context);
        if (recorded is { Length: > 0 })
        {
            Finding finding = await InspectAsync(recorded);

            // If libvirtd is down and the definition is readable, the agent looks for the emulator process.
            return finding.State == SystemState.Unknown && context.IsInstalled("virsh") && await GuestNames.ReadAsync(context) == recorded
                ? Finding.Inconclusive
                : finding;
        }

        if (!context.IsInstalled("virsh"))
        {
            return recorded is null ? Finding.Inconclusive : Finding.Absent;
        }

        if (await GuestNames.ReadAsync(context) is { } name)
        {
            return await InspectAsync(name) is { State: not SystemState.Unknown } finding ? finding : Finding.Inconclusive;
        }

        return recorded is not null ? Finding.Absent : wasStarted ? await InspectUnrecordedAsync(names) : Finding.Inconclusive;
    }

    public async Task<Finding> InspectAsync(string name)
    {
        AgentResult result = await context.TryAsync([.. _virsh, "domstate", name]);
        string state = result.Output.Trim();
        string error = CheckContext.ErrorOf(result);
        if (!result.IsSuccess || state.Length == 0)
        {
            // virsh reports any failed lookup as "failed to get domain", so the list must confirm that the guest is absent.
            bool isUndefined = error.Contains("domain not found", StringComparison.OrdinalIgnoreCase)
                || (error.Contains("failed to get domain", StringComparison.OrdinalIgnoreCase)
                    && await context.TryAsync([.. _virsh, "list", "--name"]) is { IsSuccess: true } running
                    && !running.Output.Split('\n').Contains(name));
            return isUndefined ? await ConfirmAbsenceAsync(name)
                : new Finding(SystemState.Unknown, $"libvirt gives no state for guest {name}: {error}");
        }

        if (state == "shut off")
        {
            return await ConfirmAbsenceAsync(name);
        }

        return new Finding(SystemState.Present, $"libvirt reports guest {name} as {state}")
        {
            RemoveAsync = () => ShutDownAsync(name),
            ForceAsync = () => context.ExecuteAsync([.. _virsh, "destroy", name]),
        };
    }

    /// <summary>A libvirtd that has lost its state files reports a running guest as shut off. QEMU doubles a comma in a name.</summary>
    private async Task<Finding> ConfirmAbsenceAsync(string name)
    {
        string pattern = $@"^guest=\Q{name.Replace(",", ",,", StringComparison.Ordinal)}\E(,process=.*)?,debug-threads=on$";
        const string Search = """
            for file in $(grep -lszP -e "$0" /proc/[0-9]*/cmdline); do [ ! ${file%/*}/ns/pid -ef /proc/self/ns/pid ] || echo $file; done
            """;
        return (await context.TryAsync("sh", "-c", Search, pattern)).Output.Length == 0
            ? Finding.Absent
            : new Finding(SystemState.Present, $"guest {name} has a QEMU process that libvirt does not know");
    }

    /// <summary>For a guest that an older guard started: tries the conventional name, then any guest that the agent has run.</summary>
    private async Task<Finding> InspectUnrecordedAsync(GuestNames names)
    {
        Finding finding = await InspectAsync(
            context.Run.Resource.Split(':', 2) is ["vm", var name] ? name : Path.GetFileNameWithoutExtension(context["config"]));
        if (finding.State != SystemState.Absent)
        {
            return finding;
        }

        string running = await context.ExecuteAsync([.. _virsh, "list", "--name"]);
        return running.Split('\n').FirstOrDefault(names.WasManaged) is { Length: > 0 } other
            ? new Finding(SystemState.Unknown, $"{context["config"]} is unreadable and may define the running guest {other}")
            : finding;
    }

    private async Task ShutDownAsync(string name)
    {
        bool isShuttingDown = (await context.TryAsync([.. _virsh, "shutdown", name])).IsSuccess;
        while (await InspectAsync(name) is { ForceAsync: { } destroy })
        {
            if (!isShuttingDown || context.Left < DestroyTime)
            {
                await destroy();
                return;
            }

            await CheckContext.PauseAsync();
        }
    }
}
