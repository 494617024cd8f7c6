using System.Diagnostics.CodeAnalysis;
using Quorate.Hosting;
using Quorate.Hosting.Settings;
using Quorate.Quorum.Service.Witnesses;

namespace Quorate.Quorum.Service;

/// <summary>quorate-quorum and quorate-witness.</summary>
internal static class QuorumProgram
{
    private const string WitnessSwitch = "Quorate.IsWitnessProgram";

    /// <summary>
    /// Set by the project of quorate-witness. NativeAOT keeps the entry point of every assembly that it links, so a second entry point
    /// would not remove the bus and the database. It takes this switch as a constant, and removes the other branch.
    /// </summary>
    [FeatureSwitchDefinition(WitnessSwitch)]
    private static bool IsWitnessProgram => AppContext.TryGetSwitch(WitnessSwitch, out bool isSet) && isSet;

    public static Task<int> Main(string[] args)
    {
        if (IsWitnessProgram)
        {
            return RunAsync(args, ConfigureWitness, WitnessHost.Map);
        }

        return RunAsync(args, static builder => QuorumHost.Configure(builder), QuorumHost.Map);
    }

    private static void ConfigureWitness(WebApplicationBuilder builder)
    {
        if (!WitnessHost.TryConfigure(builder))
        {
            throw new SettingsException(["quorate-witness needs Quorate:IsWitness=true, and no Quorate:Database or Quorate:DatabaseFile"]);
        }
    }

    private static async Task<int> RunAsync(string[] args, Action<WebApplicationBuilder> configure, Action<WebApplication> map)
    {
        WebApplicationBuilder builder = ProgramBuilder.Web(args);
        builder.Logging.ClearProviders().AddQuorateConsole();
        try
        {
            configure(builder);
        }
        catch (SettingsException unusable)
        {
            return await ProgramRun.RefuseAsync(Console.Error, unusable);
        }

        await using WebApplication app = builder.Build();
        map(app);
        return await ProgramRun.RunAsync(app, "quorum");
    }
}
