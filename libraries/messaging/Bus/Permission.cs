using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Quorate.Hosting.Bus;

/// <summary>AMQP cannot list a user's permissions. This tries an operation on a name that does not exist.</summary>
internal static class Permission
{
    /// <summary>Uses its own channel, because a refusal closes it.</summary>
    public static async Task<bool> IsGrantedAsync(IConnection connection, Func<IChannel, Task> attempt)
    {
        await using IChannel channel = await connection.CreateChannelAsync();
        try
        {
            await attempt(channel);
            return true;
        }
        catch (OperationInterruptedException failure) when (
            failure.ShutdownReason is { ReplyCode: Constants.AccessRefused or Constants.NotFound } reason)
        {
            return reason.ReplyCode == Constants.NotFound;
        }
    }
}
