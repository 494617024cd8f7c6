using System.Data.Common;
using Quorate.Hosting.Database;
using Quorate.Hosting.Locks;
using Quorate.Hosting.Sagas;

namespace Quorate.Hosting.Bus;

/// <summary>Which failures mean "somebody else was first, try again"; every other one is a reason to stop.</summary>
internal static class Conflicts
{
    private const int SqliteBusy = 5;
    private const string UniqueViolation = "23505";
    private const string QueryCanceled = "57014";

    public static bool IsConflict(Exception failure) => failure switch
    {
        SagaConflictException or StaleLockTokenException => true,
        // A statement that waited too long for a row is cancelled by the server.
        DbException { SqlState: { } state } postgres => postgres.IsTransient || state is UniqueViolation or QueryCanceled,
        DbException sqlite when SqliteError.CodeOf(sqlite) is { } code => code == SqliteBusy,
        TimeoutException => true,
        _ => failure.InnerException is { } inner && IsConflict(inner),
    };
}
