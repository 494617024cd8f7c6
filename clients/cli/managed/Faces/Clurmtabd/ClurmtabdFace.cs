using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Quorate.Contracts.Catalogue;
using Quorate.Hosting.Files;
using Quorate.Rmtab.Core.Succession;
using Quorate.Rmtab.Service.MountPoints;
using Quorate.Rmtab.Service.Tables;

namespace Quorate.Cli.Faces.Clurmtabd;

/// <summary><c>clurmtabd MOUNT_POINT</c>: keeps a copy of its NFS clients on the mount point, where its next owner finds them. Needs no cluster.</summary>
/// <remarks>Source: rgmanager.md 7.</remarks>
internal static class ClurmtabdFace
{
    /// <summary>The original ended with -1.</summary>
    private const int Failed = 255;

    /// <summary>Runs the tool.</summary>
    /// <param name="args">Without the program's name.</param>
    /// <param name="cancellation">Not used: it is the interrupt, which means "look now" here.</param>
    public static async Task<int> RunAsync(IReadOnlyList<string> args, CancellationToken cancellation)
    {
        if (args is ["-h" or "-?" or "--help"])
        {
            Console.Out.WriteLine(ClurmtabdOptions.Usage);
            return 0;
        }

        if (ClurmtabdOptions.Read(args, out IReadOnlyList<string> problems) is not { } options)
        {
            Console.Error.WriteLine(string.Join('\n', [.. problems.Select(problem => $"clurmtabd: {problem}"), ClurmtabdOptions.Usage]));
            return Failed;
        }

        ClurmtabdLog log = new(options.IsLogged);
        ClurmtabdSettings settings;
        try
        {
            settings = ClurmtabdSettings.Read(options.SettingsFile);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            await log.SayAsync((int)MessageSeverity.Error, $"Cannot read {options.SettingsFile}: {SystemError.TextOf(failure)}");
            await log.SayAsync(CatalogueMessage.RmtabNotInitialized);
            return Failed;
        }

        // Whoever works in a mount point keeps it from being unmounted.
        Directory.SetCurrentDirectory("/");
        if (!options.IsForeground && !options.IsOnce && !options.IsDetached)
        {
            return await DetachAsync(options, log);
        }

        await log.SetLevelAsync(settings.LogLevel);
        MountPoint mountPoint = new(new SystemTable(options.Table), options.MountPoint);
        // Hears signals from here on: a script may send one as soon as it sees the copy.
        using ClurmtabdDaemon? daemon = options.IsOnce ? null : new(mountPoint, options, settings, log);
        if (!await InitializeAsync(mountPoint, log))
        {
            return Failed;
        }

        if (daemon is not null)
        {
            await daemon.RunAsync();
        }

        return 0;
    }

    /// <summary>Brings both tables together; false where the copy cannot be kept.</summary>
    private static async Task<bool> InitializeAsync(MountPoint mountPoint, ClurmtabdLog log)
    {
        await log.SayNewAsync(mountPoint.Initialize(Inheritance.None).Raised);
        // Bad lines and a missing table were complained about, and put right. What is in the way for good is met again.
        if (mountPoint.Synchronize() is { IsWhole: true, IsUnmounted: false })
        {
            return true;
        }

        await log.SayAsync(CatalogueMessage.MountPointNotValidated, mountPoint.Path);
        await log.SayAsync(CatalogueMessage.NfsFailoverWillMalfunction, mountPoint.Path);
        return false;
    }

    /// <summary>Starts the daemon in a session of its own, and returns when its tables are complete, so that <c>exportfs</c> may follow.</summary>
    private static async Task<int> DetachAsync(ClurmtabdOptions options, ClurmtabdLog log)
    {
        string program = Path.Combine(AppContext.BaseDirectory, "quorate");
        try
        {
            // Nothing of ours is handed on: a script that reads our output would wait for the daemon's end.
            using Process daemon = Process.Start(new ProcessStartInfo("setsid", [program, "clurmtabd", .. options.OfDaemon()])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
            while (await daemon.StandardError.ReadLineAsync() is { } line)
            {
                if (line == ClurmtabdDaemon.Ready)
                {
                    return 0;
                }

                await Console.Error.WriteLineAsync(line);
            }

            await daemon.WaitForExitAsync();
            return daemon.ExitCode;
        }
        catch (Win32Exception failure)
        {
            // The clients of before are known here at least, as they were when the original failed at this point.
            await InitializeAsync(new MountPoint(new SystemTable(options.Table), options.MountPoint), log);
            await log.SayAsync(CatalogueMessage.RmtabNotDetached, Marshal.GetPInvokeErrorMessage(failure.NativeErrorCode));
            return Failed;
        }
    }
}
