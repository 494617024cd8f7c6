using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Scheduler.Service.Api;

/// <summary>Turns a command that was given to <see cref="CommandIntake"/> into the HTTP response.</summary>
internal static class CommandResults
{
    public static IResult Refused(ResultCode code, string reason) => TypedResults.Conflict(CommandResponse.Refused(code, reason));

    /// <summary>The result of a command that did not become an operation.</summary>
    public static CommandAnswered Refusal(ICommand command, IReadOnlyList<string> reasons, ResultCode code = ResultCode.Invalid) => new()
    {
        RequestId = command.RequestId, Operation = "", Result = code, Code = (int)code, IsRefused = true, Reasons = reasons,
    };

    /// <summary>Waits for the result. If there is none in time, the response is 202.</summary>
    /// <param name="intake">The intake that has stored the command.</param>
    /// <param name="stored">The row with the command's request id; null if too many commands are waiting.</param>
    /// <param name="isSame">Returns false if the row belongs to another command with the same request id.</param>
    /// <param name="waitSeconds">Zero or less does not wait.</param>
    /// <param name="location">The Location header of a 202; null for the route of the operation.</param>
    /// <param name="ct">Cancels the wait.</param>
    public static async Task<IResult> RespondAsync(
        this CommandIntake intake, OperationRow? stored, Func<OperationRow, bool> isSame, double waitSeconds, string? location,
        CancellationToken ct)
    {
        if (stored is null)
        {
            return Refused(ResultCode.Again, CommandIntake.TooManyWait);
        }
        if (!isSame(stored))
        {
            return Refused(ResultCode.Invalid, CommandIntake.UsedForAnother(stored));
        }
        TimeSpan timeout = TimeSpan.FromSeconds(Math.Clamp(waitSeconds, 0, ApiInput.WaitSecondsMax));
        if (waitSeconds <= 0 || await intake.AnswerAsync(stored.RequestId, timeout, ct) is not { } answer)
        {
            // The quorum service uses the request id as the operation id.
            string operation = stored.IsForQuorum ? stored.RequestId : stored.Operation;
            return TypedResults.Accepted(location ?? $"/api/operations/{operation}", new OperationAccepted(operation));
        }
        bool isConflict = stored.IsForQuorum ? answer.Result != ResultCode.Success : IsRefusal(answer);
        return isConflict ? TypedResults.Conflict(CommandResponse.From(answer)) : TypedResults.Ok(CommandResponse.From(answer));
    }

    /// <summary>True if nothing was attempted. A service command that was attempted and failed gets status 200 with its code.</summary>
    private static bool IsRefusal(CommandAnswered answer) => answer.IsRefused
        || answer.Result is ResultCode.Invalid or ResultCode.Frozen or ResultCode.NoNode or ResultCode.Domain or ResultCode.Exclusive
            or ResultCode.Depend or ResultCode.Again or ResultCode.Quorum or ResultCode.Deadlock or ResultCode.Permission
            or ResultCode.FencePending or ResultCode.NoService;
}
