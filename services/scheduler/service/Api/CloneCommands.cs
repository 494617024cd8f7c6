using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Model.Clones;
using Quorate.Model.Configuration;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Passes a command for a whole clone to its members.</summary>
internal static class CloneCommands
{
    /// <summary>The services that get the command; empty if the name is not that of a clone.</summary>
    /// <remarks>The role follows its instances, so it is left out of the commands that start and stop.</remarks>
    public static ServiceName[] Members(ClusterConfiguration configuration, ServiceName name, string command)
    {
        if (name.Type != CloneMember.CloneType)
        {
            return [];
        }

        ServiceName[] instances = [.. configuration.InstancesOf(name.Name).Select(instance => instance.Name)];
        ServiceName[] role = configuration.FindService(CloneMember.RoleOf(name.Name)) is { } found ? [found.Name] : [];
        return command switch
        {
            ServiceCommands.Relocate or ServiceCommands.Migrate when role.Length > 0 => role,
            ServiceCommands.Freeze or ServiceCommands.Unfreeze => [.. role, .. instances],
            _ => instances,
        };
    }

    /// <summary>The first failure among the members' results, or else a success, with the reasons of all.</summary>
    public static CommandAnswered Combine(IReadOnlyList<CommandAnswered> answers) => answers.Count == 1 ? answers[0] :
        (answers.FirstOrDefault(answer => answer.Result is not (ResultCode.Success or ResultCode.AlreadyRunning))
            ?? answers.FirstOrDefault(answer => answer.Result == ResultCode.Success) ?? answers[0]) with
        {
            Owner = null,
            Reasons = [.. answers.Select(answer => $"{answer.Service}: {string.Join("; ", answer.Reasons)}")],
        };
}
