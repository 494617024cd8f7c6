using Npgsql;
using Quorate.Hosting.Logging;

namespace Quorate.Hosting.Database;

/// <summary>There is no primary, or it cannot commit safely. Handled like a lost connection.</summary>
internal sealed class DatabaseUnavailableException(string message) : NpgsqlException(message), IReportedFailure
{
    public override bool IsTransient => true;

    public bool IsReported { get; init; }
}
