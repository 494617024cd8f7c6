using System.Collections.Concurrent;
using System.Diagnostics;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Standbys;
using Quorate.Hosting.Fencing;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Standbys;

/// <summary>Runs the verification commands of the resources that do not run on this node, each in a sandbox.</summary>
/// <param name="isManaged">True for a resource of a service that the cluster has started here.</param>
internal sealed class StandbyVerifier(Func<ServiceDefinition, string, bool> isManaged)
{
    private const int ParallelMax = 2;
    private const int ExaminationNiceness = 19;

    /// <summary>No command begins after this time. The others keep their last result, and come first in the next examination.</summary>
    private static readonly TimeSpan StartsTimeMax = TimeSpan.FromSeconds(5);

    private readonly SingleRun _examination = new();
    private readonly SingleRun _move = new();
    private readonly ConcurrentDictionary<string, Known> _known = [];

    /// <summary>Adds nothing if the units could not be read in time.</summary>
    /// <param name="response">With <see cref="NodeInspection.VerifiedServices"/>, it waits for no examination.</param>
    /// <param name="scope">The resources of those services, or of all.</param>
    public async Task<NodeInspection> AddAsync(NodeInspection response, StandbyScope scope)
    {
        bool isExamination = response.VerifiedServices is null;
        (ResourceVerification[]? results, _) =
            await (isExamination ? _examination : _move).TryAsync(() => VerifyAsync(scope, isExamination), scope.Timeout);
        return results is null ? response : response with
        {
            Verifications = results,
            PlainUnits =
            [
                .. from resource in await scope.ResourcesAsync()
                   let unit = resource.PlainUnit
                   where unit is not null
                   select new PlainUnit { Service = resource.Service.Name, Unit = unit },
            ],
        };
    }

    private static IEnumerable<Check> ChecksOf(StandbyResource resource) => resource.Verification switch
    {
        "none" => [],
        [_, ..] line => [new(resource, resource.Units is [var unit, ..] ? unit : null, ["sh", "-c", line])],
        _ => from unit in resource.Units
             let command = KnownDaemon.Of(unit)?.Verification ?? []
             where command.Length > 0
             select new Check(resource, unit, command),
    };

    private static async Task<FenceAgentExit> RunIsolatedAsync(Check check, ServiceStorage storage, int niceness, CancellationToken timeout)
    {
        using StreamReader script = new(typeof(StandbyVerifier).Assembly.GetManifestResourceStream("sandbox.sh") ?? Stream.Null);
        ProcessStartInfo start = new("nice",
        [
            $"-n{niceness}", "unshare", "--mount", "--propagation=slave", "--ipc", "--pid", "--mount-proc", "--kill-child",
            "bash", "-c", await script.ReadToEndAsync(timeout), "sandbox", string.Join('\n', storage.MountPoints),
            string.Join('\n', check.Resource.Storage), string.Join('\n', check.Unit?.RuntimeDirectories ?? []), .. check.Command,
        ]);
        foreach ((string name, string value) in check.Unit?.Environment.Where(setting => setting.Key != "PATH") ?? [])
        {
            start.Environment[name] = value;
        }

        // The script merges the streams, so anything on standard error comes from unshare.
        FenceAgentExit exit = await NodePrograms.RunAsync(start, timeout);
        return exit is { Code: not (0 or null), Output: "" } && exit.Detail.Contains("unshare", StringComparison.Ordinal)
            ? exit with { Code = VerificationJudge.NoSandbox } : exit;
    }

    private async Task<ResourceVerification[]> VerifyAsync(StandbyScope scope, bool isExamination)
    {
        (ClusterConfiguration configuration, CancellationToken timeout) = (scope.Configuration, scope.Timeout);
        Check[] checks = [.. (await scope.ResourcesAsync()).Where(one => !isManaged(one.Service, one.Node.Label)).SelectMany(ChecksOf)];
        ServiceStorage storage = new(checks.Length > 0 ? StandbyResource.StorageOf(configuration) : []);
        VerificationJudge judge = new(
            storage.Contains, path => path.Split('/') is [_, var top, _, ..] && Directory.Exists($"/{top}"),
            StandbyResource.AddressesOf(configuration));
        foreach (string unused in isExamination ? _known.Keys.Except(checks.Select(check => check.Key)) : [])
        {
            _known.TryRemove(unused, out _);
        }

        long began = Stopwatch.GetTimestamp();
        await Parallel.ForEachAsync(
            checks.DistinctBy(check => check.Key)
                .OrderBy(check => _known.GetValueOrDefault(check.Key) is { HasPassed: not false } last ? last.At : 0)
                .TakeWhile(_ => Stopwatch.GetElapsedTime(began) < StartsTimeMax),
            new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = timeout },
            async (check, token) =>
            {
                FenceAgentExit exit = await RunIsolatedAsync(check, storage, isExamination ? ExaminationNiceness : 0, token);
                string? configured = check.Resource.Verification is [_, ..] line ? line : null;
                (bool? hasPassed, string reason) =
                    judge.Decide(configured ?? string.Join(' ', check.Command), configured is null, exit.Code, exit.Output);
                _known[check.Key] = new(hasPassed, reason, Stopwatch.GetTimestamp());
            });
        return
        [
            .. from check in checks
               let result = _known.GetValueOrDefault(check.Key) ?? new(null, "its turn comes in a later examination", 0)
               select new ResourceVerification
               {
                   Service = check.Resource.Service.Name, Resource = check.Resource.Node.Label,
                   HasPassed = result.HasPassed, Reason = result.Reason,
               },
        ];
    }

    private sealed record Check(StandbyResource Resource, UnitFacts? Unit, string[] Command)
    {
        public string Key { get; } =
            string.Join('\0', [.. Command, .. Resource.Storage, .. Unit?.Environment.Select(setting => $"{setting}") ?? []]);
    }

    private sealed record Known(bool? HasPassed, string Reason, long At);
}
