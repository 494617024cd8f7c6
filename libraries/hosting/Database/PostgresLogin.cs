using Npgsql;
using Quorate.Hosting.Access;
using Quorate.Hosting.Settings;

namespace Quorate.Hosting.Database;

/// <summary>A connection string, and the file that it was read from, if any. Each new session uses the file's present password.</summary>
internal sealed class PostgresLogin(string setting, string file)
{
    public string Setting => setting;

    public NpgsqlDataSourceBuilder Source(PostgresLimits limits, string host)
    {
        NpgsqlDataSourceBuilder builder = new(limits.ConnectionString(Outbound.WithoutGss(setting), host));
        builder.UseSslClientAuthenticationOptionsCallback(static options => Outbound.WithoutDownloads(options));
        if (file.Length > 0 && builder.ConnectionStringBuilder is { Password: { } first, Passfile: null })
        {
            builder.ConnectionStringBuilder.Password = null;
            builder.UsePasswordProvider(_ => ReadPassword() ?? first, (_, _) => new(ReadPassword() ?? first));
        }

        // Quorate uses only built-in types. Loading the catalog would delay the first session on a new primary, in every pool.
        return builder.ConfigureTypeLoading(static types => types.EnableTypeLoading(false));
    }

    /// <summary>Null if more than the password and the hosts has changed: the file may then stand for another database.</summary>
    private string? ReadPassword()
    {
        try
        {
            NpgsqlConnectionStringBuilder current = new(SecretFile.TryRead(file));
            return current.EquivalentTo(new NpgsqlConnectionStringBuilder(setting) { Password = current.Password, Host = current.Host })
                ? current.Password : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
