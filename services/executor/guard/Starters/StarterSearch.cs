using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Containers;
using Quorate.Executor.Guard.Agents;
using Quorate.Executor.Guard.Containers;
using Quorate.Executor.Guard.Units;
using Quorate.Executor.Guard.Verification;
using Quorate.Model.Resources;

namespace Quorate.Executor.Guard.Starters;

/// <summary>Finds what can start one resource on this node outside cluster control. It changes nothing and runs no agent.</summary>
internal sealed class StarterSearch(SystemdClient systemd)
{
    private const string BootRunlevels = "S2345";

    private readonly CheckContext _context = systemd.Context;

    private static bool HasSystemd => SystemdConnection.IsBooted;

    /// <summary>Returns one <see cref="Starter"/> on each line of the output. The result is a failure if the list is incomplete.</summary>
    public async Task<AgentResult> RunAsync()
    {
        List<Starter> found = [];
        AgentResult result = new() { End = AgentEnd.Exited, ExitCode = 0 };
        try
        {
            // Nothing else can start a reserved unit.
            bool isReserved = await IsReservedAsync();
            found.AddRange(isReserved ? [] : await FileStarters.FindAsync(_context, StarterRules.SearchOf(_context.Run)));
            found.AddRange(_context.Run switch
            {
                _ when isReserved => await ShutdownOrder.FindConflictsAsync(systemd),
                { Class: AgentClass.Systemd } run when _context.IsInstalled(AgentLookup.Systemctl) =>
                    (await UnitStarters.FindAsync(systemd, run.Type)).Concat(await ShutdownOrder.FindConflictsAsync(systemd)),
                { Class: AgentClass.Lsb } => await OfScriptAsync(),
                { Type: "VirtualDomain" } when _context.IsInstalled("virsh") => await OfGuestAsync(),
                { Type: "LVM-activate" or "LVM" } when _context.IsInstalled("lvm") => await OfVolumeAsync(),
                { Type: "Filesystem" } when HasSystemd && found.Count == 0 => await OfMountUnitAsync(),
                var run when ContainerTarget.Of(run) is { } target && _context.IsInstalled(target.Engine) =>
                    await OfContainersAsync(target),
                _ => await OfPackagedUnitsAsync(),
            });
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            result = result with { ExitCode = (int)OcfExitCode.GenericError, Reason = failure.Message };
        }

        return result with { Output = string.Concat(found.Select(starter => starter.ToLine())) };
    }

    private async Task<bool> IsReservedAsync() => _context.Run.Class == AgentClass.Systemd && HasSystemd
        && (await new UnitGraph(systemd).MembersAsync(_context.Run.Type)).TrueForAll(unit => unit.Conditions.Any(UnitPermits.IsOwn));

    private async Task<IEnumerable<Starter>> OfScriptAsync()
    {
        string script = InitScript.Candidates(_context.Run.File)[0];
        string name = Path.GetFileName(script);
        if (!File.Exists($"/etc/init.d/{name}")
            || await _context.ResolveAsync($"/etc/init.d/{name}") != await _context.ResolveAsync(script))
        {
            return [];
        }

        string? link = BootRunlevels.Select(level => $"/etc/rc{level}.d").Where(Directory.Exists)
            .SelectMany(directory => Directory.GetFiles(directory, $"S??{name}")).FirstOrDefault();
        return link is not null ? [new($"{link} starts it at boot", "Disable the script there with update-rc.d or chkconfig.")]
            : HasSystemd ? await UnitStarters.FindAsync(systemd, $"{name}.service")
            : [];
    }

    private async Task<IEnumerable<Starter>> OfGuestAsync()
    {
        string name = await GuestNames.ReadAsync(_context) ?? _context["name"];
        string[] virsh = _context["hypervisor"] is [_, ..] uri ? ["virsh", $"--connect={uri}"] : ["virsh"];
        string listed = await _context.ExecuteAsync([.. virsh, "list", "--all", "--autostart", "--name"]);
        IEnumerable<Starter> resumed = await OfGuestScriptAsync();
        return name.Length > 0 && listed.Split('\n').Contains(name)
            ? resumed.Append(new($"libvirt starts the guest {name} at boot", $"Run there: virsh autostart --disable {name}"))
            : resumed;
    }

    private async Task<IEnumerable<Starter>> OfGuestScriptAsync()
    {
        bool isEnabled = HasSystemd && (await new UnitGraph(systemd).ReadAsync("libvirt-guests.service")).IsEnabled;
        string[] files = [.. GuestScript.Files(isEnabled).Where(File.Exists)];
        string lines = files.Length == 0 ? "" : (await _context.TryAsync(["grep", "-hsE", GuestScript.Pattern, .. files])).Output;
        string settings = Directory.Exists("/etc/sysconfig") ? GuestScript.RedHatSettings : GuestScript.DebianSettings;
        return GuestScript.StartsGuests(lines)
            ? [new("libvirt-guests restarts the guests that ran at shutdown", $"Set ON_BOOT=ignore in {settings} there.")]
            : [];
    }

    /// <summary>LVM activates a group at boot unless a list omits it, or it has a system id, a lock type or no autoactivation.</summary>
    private async Task<IEnumerable<Starter>> OfVolumeAsync()
    {
        string group = _context["vgname"] + _context["volgrpname"];
        foreach (string setting in (string[])["volume_list", "auto_activation_volume_list"])
        {
            if (await _context.TryAsync("lvm", "config", $"activation/{setting}") is { IsSuccess: true, Output: var list }
                && !list.Split('"').Any(entry => entry == group || entry == $"{group}/{_context["lvname"]}"))
            {
                return [];
            }
        }

        AgentResult report = await _context.TryAsync(
            "lvm", "vgs", "--readonly", "--noheadings", "--separator=:", "--options=autoactivation,systemid,locktype", "--", group);
        return report.Output.Trim() is "enabled::" or "enabled::none"
            ? [new($"LVM activates {group} at boot", "Set activation/volume_list in lvm.conf there, without this volume group.")]
            : [];
    }

    /// <summary>A unit without a file only reflects a mount that exists, and cannot create it.</summary>
    private async Task<IEnumerable<Starter>> OfMountUnitAsync()
    {
        string unit = (await _context.ExecuteAsync("systemd-escape", "--path", "--suffix=mount", "--", _context["directory"])).Trim();
        return (await new UnitGraph(systemd).ReadAsync(unit)).UnitFileState.Length == 0
            ? []
            : await UnitStarters.FindAsync(systemd, unit);
    }

    private async Task<IEnumerable<Starter>> OfContainersAsync(ContainerTarget target) =>
        from container in await new ContainerEngine(target, _context).ListAsync()
        where container.Restarts
        select new Starter(
            $"the container {container.Name} has a restart policy",
            "Remove that policy, or the container if it is stopped.");

    private async Task<IEnumerable<Starter>> OfPackagedUnitsAsync()
    {
        List<Starter> found = [];
        foreach (string unit in HasSystemd ? StarterRules.PackagedUnitsOf(_context.Run) : [])
        {
            found.AddRange((await new UnitGraph(systemd).ReadAsync($"{unit}.service")).IsEnabled
                ? [new($"{unit}.service starts at boot", $"Unless it is another instance, run there: systemctl disable {unit}", false)]
                : []);
        }

        return found;
    }
}
