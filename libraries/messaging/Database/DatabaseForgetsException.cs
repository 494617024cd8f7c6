namespace Quorate.Hosting.Database;

/// <summary>The server may lose what it committed: a durability setting is off (rule S14). Nothing is arbitrated by such a server.</summary>
public sealed class DatabaseForgetsException(string message) : Exception(message);
