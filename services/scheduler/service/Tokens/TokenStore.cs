using System.Text.Json;
using Dapper;
using Quorate.Contracts;
using Quorate.Hosting.Access;
using Quorate.Hosting.Outbox;

namespace Quorate.Scheduler.Service.Tokens;

/// <summary>A token of the cluster, or the expiry of one in a tokens file. The time is in Unix milliseconds.</summary>
internal sealed record StoredToken(string Hash, string Name, string Role, long? ExpiresAt)
{
    /// <summary>Setup generates the tokens of the machines, which cannot work without them.</summary>
    public bool IsOfMachine =>
        Role is ApiRole.Node or ApiRole.Machine or ApiRole.Metrics || Name.StartsWith("root@", StringComparison.Ordinal);

    /// <inheritdoc cref="AccessToken.Services"/>
    public IReadOnlyList<ServiceName>? Services { get; init; }

    public static StoredToken Of(AccessToken token) => new(Convert.ToHexStringLower(token.Hash.Span), token.Name, token.Role, null);

    public bool IsValidAt(DateTimeOffset time) => !(ExpiresAt <= time.ToUnixTimeMilliseconds());
}

/// <summary>The table of tokens. An expired row is kept, because a tokens file may still list its hash.</summary>
internal static class TokenStore
{
    public const int RowsMax = 10_000;

    public static async Task<StoredToken[]> ReadAsync(UnitOfWork work, CancellationToken ct) =>
    [
        .. (await work.Connection.QueryAsync<(string Hash, string Name, string Role, long? ExpiresAt, string? Services)>(
            new CommandDefinition(
                "SELECT hash, name, role, expires_at, services FROM scheduler_token",
                transaction: work.Transaction, cancellationToken: ct)))
            .Select(row => new StoredToken(row.Hash, row.Name, row.Role, row.ExpiresAt)
            {
                Services = JsonSerializer.Deserialize<ServiceName[]>(row.Services ?? "null"),
            }),
    ];

    /// <summary>The end of a token never moves to a later time.</summary>
    public static Task WriteAsync(UnitOfWork work, StoredToken token, CancellationToken ct) =>
        work.Connection.ExecuteAsync(new CommandDefinition(
            """
            INSERT INTO scheduler_token (hash, name, role, expires_at, services) VALUES (@Hash, @Name, @Role, @ExpiresAt, @Services)
            ON CONFLICT (hash) DO UPDATE SET expires_at = excluded.expires_at
            WHERE scheduler_token.expires_at IS NULL OR scheduler_token.expires_at > excluded.expires_at
            """,
            new
            {
                token.Hash, token.Name, token.Role, token.ExpiresAt,
                Services = token.Services is null ? null : JsonSerializer.Serialize(token.Services),
            },
            work.Transaction, cancellationToken: ct));
}
