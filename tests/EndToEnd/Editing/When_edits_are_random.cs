using System.Globalization;
using System.Net.Http.Json;
using Quorate.Contracts;
using Quorate.Contracts.Views;
using Quorate.Tests.EndToEnd.Labs;
using Xunit.Abstractions;

namespace Quorate.Tests.EndToEnd.Editing;

/// <summary><c>QUORATE_FUZZ=N</c> applies N versions, and <c>QUORATE_FUZZ_SEED</c> selects other edits.</summary>
[Collection(ReusedLabCollection.Name)]
[Trait("Level", "2")]
public sealed class When_edits_are_random(ReusedLab reused, ITestOutputHelper output) : IAsyncLifetime, IDisposable
{
    private const int StepsPerFailover = 20;
    private const int StepsPerFreeze = 3;

    private static readonly int Seed = NumberOf("QUORATE_FUZZ_SEED") ?? 1;
    private static readonly int Steps = NumberOf("QUORATE_FUZZ") ?? (LongFactAttribute.AreRun ? 200 : 30);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("quorate-edits-");
    private readonly HttpClient _http = new();
    private readonly Random _random = new(Seed);
    private RandomServices _services = null!; // Set by InitializeAsync, like the next two.
    private RecordedThings _things = null!;
    private Lab _lab = null!;
    private int _version;

    public async Task InitializeAsync()
    {
        _services = new(_directory.FullName, _random);
        _things = new(_directory.FullName, RandomServices.Things);
        string file = $"{_directory.FullName}/cluster.conf";
        await File.WriteAllTextAsync(file, _services.Text);
        _lab = await reused.BorrowAsync(file);
        _http.BaseAddress = new Uri(_lab.Schedulers[0]);
        _version = (await _http.GetFromJsonAsync<ConfigurationView>("/api/config"))!.Version;
    }

    public async Task DisposeAsync()
    {
        await reused.ReturnAsync();
        _directory.Delete(recursive: true);
    }

    public void Dispose() => _http.Dispose();

    [Fact]
    [Trait("Rule", "S8")]
    public async Task Nothing_is_active_twice_and_the_operations_are_those_of_the_preview()
    {
        output.WriteLine($"seed {Seed}");
        await AllRunsAsync();
        for (int step = 1; step <= Steps; step++)
        {
            (string service, _, int thing) = _random.GetItems([.. _services.Resources], 1)[0];
            if (step % StepsPerFailover == StepsPerFailover / 2)
            {
                await EditDuringFailoverAsync(_things.Active()[thing]);
            }
            else if (step % StepsPerFreeze == 0)
            {
                await EditWhileFrozenAsync(service);
            }
            else
            {
                await EditAsPreviewedAsync();
            }

            await AllRunsAsync();
        }

        output.WriteLine($"{Steps} versions, {_things.Operations.Length} operations");
    }

    private static int? NumberOf(string variable) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), CultureInfo.InvariantCulture, out int number) ? number : null;

    private async Task EditAsPreviewedAsync()
    {
        var before = _services.Resources.ToDictionary(used => $"script:{used.Resource}", used => used.Thing);
        int known = _things.Operations.Length;
        Edit();
        var after = _services.Resources.ToDictionary(used => $"script:{used.Resource}", used => used.Thing);

        string[] previewed =
        [
            .. from operation in (await PreviewAsync()).Operations
               where operation.Action is "start" or "stop" && operation.Resource.StartsWith("script:", StringComparison.Ordinal)
               select $"{operation.Action} {(operation.Action == "stop" ? before : after)[operation.Resource]}",
        ];
        output.WriteLine($"  previewed: {string.Join(", ", previewed)}");
        await ApplyAsync();
        await _lab.WaitAsync("the previewed operations have run", async () =>
            _things.Operations.Length >= known + previewed.Length && await IsAtRestAsync(), LabStory.StepTimeout);

        Assert.Equal(previewed.Order(), _things.Operations[known..].Select(done => $"{done.Action} {done.Thing}").Order());
    }

    private async Task EditWhileFrozenAsync(string service)
    {
        output.WriteLine($"freeze {service}");
        await PostAsync($"/api/services/{service}/freeze?wait=30", new { });
        await EditAsPreviewedAsync();
        foreach (ServiceView frozen in (await _lab.ClusterAsync())!.Services.Where(known => known.Flags.Contains("frozen")))
        {
            await PostAsync($"/api/services/{frozen.Name}/unfreeze?wait=30", new { });
        }
    }

    /// <summary>One edit arrives while the node still seems online, and one after it is found lost.</summary>
    private async Task EditDuringFailoverAsync(string node)
    {
        output.WriteLine($"kill {node}");
        await _lab.RunAsync("kill", node);
        _things.Lose(node);
        Edit();
        await ApplyAsync();
        await _lab.WaitAsync($"{node} is lost", async () =>
            (await _lab.ClusterAsync())!.Nodes.Any(known => known.Name.Value == node && known.State != NodeState.Online),
            LabStory.StepTimeout);
        Edit();
        await ApplyAsync();
        await AllRunsAsync();
        await _lab.RunAsync("start", node);
        await _lab.WaitForNodeAsync(node, NodeState.Online, LabStory.StepTimeout);
    }

    private void Edit() =>
        output.WriteLine($"version {_version + 1}: {_services.Edit()}{(_random.Next(2) == 0 ? $"; {_services.Edit()}" : "")}");

    private async Task ApplyAsync()
    {
        await PostAsync("/api/config", new { baseVersion = _version, text = _services.Text, isForced = true });
        _version = (await _http.GetFromJsonAsync<ConfigurationView>("/api/config"))!.Version;
    }

    private async Task<ConfigurationPreview> PreviewAsync()
    {
        using HttpResponseMessage response =
            await _http.PostAsJsonAsync("/api/config/preview", new { baseVersion = _version, text = _services.Text });
        ConfigurationPreview preview = (await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<ConfigurationPreview>())!;
        Assert.Null(preview.Refusal);
        return preview;
    }

    private async Task PostAsync(string path, object body)
    {
        using HttpResponseMessage response = await _http.PostAsJsonAsync(path, body);
        Assert.True(response.IsSuccessStatusCode, $"{path}: {await response.Content.ReadAsStringAsync()}");
    }

    /// <summary>True if no operation is in progress and the scheduler plans none.</summary>
    private async Task<bool> IsAtRestAsync()
    {
        ClusterView? before = await _lab.ClusterAsync();
        SimulationView? future = (await PreviewAsync()).Simulation;
        ClusterView? after = await _lab.ClusterAsync();
        return future is not null && before is not null && after is not null
            && future.Services.All(service => service.Action is "stay" or "none" or "wait")
            && after.Services.All(service => service.State is not (ServiceState.Starting or ServiceState.Stopping))
            && after.Services.Select(service => (service.Name, service.Epoch, service.Reason))
                .SequenceEqual(before.Services.Select(service => (service.Name, service.Epoch, service.Reason)));
    }

    private Task AllRunsAsync() => _lab.WaitAsync("exactly the configured things run, each on its service's owner", async () =>
    {
        Dictionary<int, string> active = _things.Active();
        ServiceView[] started = [.. (await _lab.ClusterAsync())?.Services.Where(service => service.State == ServiceState.Started) ?? []];
        return active.Count == _services.Resources.Count()
            && _services.Resources.All(used => started.Any(service =>
                service.Name.Name == used.Service && service.Owner?.Value == active.GetValueOrDefault(used.Thing)))
            && await IsAtRestAsync();
    }, LabStory.StepTimeout);
}
