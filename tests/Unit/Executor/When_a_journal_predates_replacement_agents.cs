using System.Text.Json;
using Quorate.Executor.Core.Agents;
using Quorate.Executor.Core.Guarding;
using Quorate.Model.Resources;
using Quorate.Tests.Unit.Model;

namespace Quorate.Tests.Unit.Executor;

public sealed class When_a_journal_predates_replacement_agents
{
    [Fact]
    public void Its_resources_keep_the_heartbeat_agent_and_can_be_journalled_again()
    {
        ResourceNode guest = Conf.ReadRm("<vm name='g'/>").Configuration!.Services[0].Tree;
        string stored = JsonSerializer.Serialize(guest, GuardJson.Default.ResourceNode)
            .Replace("\"replacedBy\":\"vm\",", "", StringComparison.Ordinal);

        ResourceNode adopted = JsonSerializer.Deserialize(stored, GuardJson.Default.ResourceNode)!;

        Assert.Equal("vm", ReplacementAgent.Of(InvocationOf.Monitor(guest)!));
        Assert.Null(ReplacementAgent.Of(InvocationOf.Monitor(adopted)!));
        Assert.DoesNotContain("\"notes\"", stored, StringComparison.Ordinal);
        Assert.Equal(stored, JsonSerializer.Serialize(adopted, GuardJson.Default.ResourceNode));
    }
}
