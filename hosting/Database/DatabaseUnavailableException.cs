using Npgsql;

namespace Quorate.Hosting.Database;

/// <summary>There is no primary, or it cannot commit safely. Handled like a lost connection.</summary>
internal sealed class DatabaseUnavailableException(string message) : NpgsqlException(message)
{
    public override bool IsTransient => true;
}
