using System.Runtime.CompilerServices;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Tests.Integration.Support;

/// <summary>Tests use Dapper with the scheduler's conventions, also if no scheduler has run yet.</summary>
internal static class DapperStart
{
    [ModuleInitializer]
    internal static void Apply() => DapperConventions.Apply();
}
