using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Hosting.Crashing;
using Quorate.Scheduler.Service.Store;

namespace Quorate.Tests.Host;

/// <summary>Adds the requested faults to a daemon's container, on the event that WebApplicationFactory also uses.</summary>
internal sealed class FaultInjection : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting")
        {
            value.Subscribe(this);
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: "HostBuilding", Value: IHostBuilder builder })
        {
            builder.ConfigureServices(AddFaults);
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error) => throw error;

    private static void AddFaults(HostBuilderContext host, IServiceCollection services)
    {
        if (host.Configuration["Quorate:CrashDirectory"] is { Length: > 0 } directory)
        {
            services.AddSingleton<ICrashPoint>(new KillingCrashPoint(directory));
        }

        if (host.Configuration["QUORATE_TEST_UNSAFE_SECOND_OWNER"] == "1" && host.HostingEnvironment.ApplicationName == "quorate-scheduler")
        {
            AddSecondOwner(services);
        }
    }

    /// <summary>Compiling this method loads the scheduler's assembly, which the other daemons do not have.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void AddSecondOwner(IServiceCollection services) => services.AddSingleton<IOperationInterceptor, UnsafeSecondOwner>();
}
