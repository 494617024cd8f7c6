using System.CommandLine;
using Quorate.Cli.Api;
using Quorate.Cli.Display;
using Quorate.Contracts;
using Quorate.Contracts.Views;

namespace Quorate.Cli.Drill;

/// <summary><c>quorate drill [SERVICE] [--fence NODE]</c>.</summary>
internal static class DrillCommand
{
    public static Command Create()
    {
        Argument<string?> service =
            new("SERVICE") { Description = "Default: all that run, except clones.", Arity = ArgumentArity.ZeroOrOne };
        Option<string?> fence = new("--fence") { Description = "Instead, drain this node and then really fence it.", HelpName = "NODE" };
        Option<bool> force = new("--force") { Description = "With --fence: drain the node even if a service would stop." };
        Option<bool> dryRun = new("--dry-run") { Description = "Only show the plan." };
        Option<bool> yes = new("--yes") { Description = "Do not ask for confirmation at a terminal." };
        Option<bool> json = JsonOutput.Option();
        Command command = new("drill", "Prove that failover works: move services through their nodes and back. This interrupts them.")
        {
            service, fence, force, dryRun, yes, json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(fence) is not null && result.GetResult(service) is { Tokens.Count: > 0 })
            {
                result.AddError("give either a service or --fence");
            }
        });
        command.SetAction(async (parsed, cancellation) =>
        {
            using ClusterApi api = ClusterApi.FromEnvironment();
            ClusterView before = await api.GetStatusAsync(cancellation);
            ServiceName? only = parsed.GetValue(service) is { } name ? ServiceName.Parse(name) : default(ServiceName?);
            DrillReport report = new(parsed.GetValue(json));
            ServiceDrill moves = new(api, before);
            FenceDrill? fencing = parsed.GetValue(fence) is { } node ? new(api, before, new(node), parsed.GetValue(force)) : null;
            try
            {
                DrillException.ThrowIf(
                    !before.IsQuorate || before.IsMaintenance || before.IsLocked,
                    "a drill needs quorum, and neither maintenance nor a lock");
                DrillStep[] plan = fencing?.Plan() ?? await moves.PlanAsync(only, report, cancellation);
                report.Show(plan);
                if (!parsed.GetValue(dryRun))
                {
                    DrillException.ThrowIf(!parsed.GetValue(yes) && !Confirm(), "not confirmed");
                    await report.RunAsync(plan, stopsAtFailure: true, cancellation);
                    await report.RunAsync(fencing?.Restoration() ?? [], stopsAtFailure: false, CancellationToken.None);
                    await report.RunAsync(await moves.RestorationAsync(), stopsAtFailure: false, CancellationToken.None);
                    await moves.ConcludeAsync();
                }
            }
            catch (DrillException refusal)
            {
                report.Refuse(refusal.Message);
            }

            return report.End();
        });
        return command;
    }

    public static bool Confirm()
    {
        if (Console.IsInputRedirected)
        {
            return true;
        }

        Console.Error.Write("Continue? [y/N] ");
        return Console.ReadLine() is "y" or "Y" or "yes";
    }
}
