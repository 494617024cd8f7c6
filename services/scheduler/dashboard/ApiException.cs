namespace Quorate.Scheduler.Dashboard;

/// <summary>The API returned an error.</summary>
internal sealed class ApiException(int status, string detail) : Exception(detail)
{
    public int Status { get; } = status;
}
