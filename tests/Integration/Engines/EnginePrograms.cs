namespace Quorate.Tests.Integration.Engines;

/// <summary>Directories of the server programs: those that <c>scripts/engines.sh</c> chose, otherwise Debian's.</summary>
internal static class EnginePrograms
{
    public static string RabbitMq => Environment.GetEnvironmentVariable("QUORATE_RABBITMQ_PROGRAMS") ?? "/usr/lib/rabbitmq/bin";

    public static string Postgres => Environment.GetEnvironmentVariable("QUORATE_POSTGRES_PROGRAMS")
        ?? Directory.GetDirectories("/usr/lib/postgresql").OrderDescending().First() + "/bin";
}
