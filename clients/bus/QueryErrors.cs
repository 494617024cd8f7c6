using Quorate.Contracts;
using Quorate.Contracts.V1;

namespace Quorate.Client.Bus;

/// <summary>The exceptions for the error responses to a query.</summary>
internal static class QueryErrors
{
    public static QuorateException Of(IQuery query, NotFound error) => error.Result switch
    {
        ResultCode.Again => new ClusterUnavailableException(error.Reason),
        ResultCode.Fail => new QuorateException(error.Reason),
        _ => Rejected(query, error.Reason, error.Result == ResultCode.NoService),
    };

    /// <summary>The cluster refuses any malformed message as it refuses a command.</summary>
    public static QuorateException Of(IQuery query, CommandAnswered refusal) =>
        Rejected(query, string.Join("; ", refusal.Reasons), isNotFound: false);

    private static RequestRejectedException Rejected(IQuery query, string reason, bool isNotFound) =>
        new($"{query.GetType().Name}: {reason}", reason, isNotFound);
}
