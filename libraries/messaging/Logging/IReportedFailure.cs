namespace Quorate.Hosting.Logging;

/// <summary>An exception whose source can log the outage itself, so that the activities that it interrupts need not.</summary>
internal interface IReportedFailure
{
    bool IsReported { get; }
}
