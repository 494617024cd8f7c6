using System.Net.NetworkInformation;
using Quorate.Contracts;
using Quorate.Contracts.V1;
using Quorate.Executor.Core.Standbys;
using Quorate.Model.Configuration;

namespace Quorate.Executor.Service.Standbys;

/// <summary>Lists what the services depend on at this node: files, packages, users and groups.</summary>
internal sealed class DependencySurvey(NodeName node)
{
    private const int DependenciesMax = 10_000;

    private readonly SingleRun _run = new();
    private volatile FileSurvey? _files;

    public async Task<NodeInspection> AddAsync(NodeInspection response, StandbyScope scope)
    {
        (DependencyDigest[]? found, string? failure) = await _run.TryAsync(() => ListAsync(scope, response.Id), scope.Timeout);
        return found is { Length: <= DependenciesMax } ? response with { Dependencies = found } : response with
        {
            DependenciesIncomplete = found is not null ? $"its services depend on more than {DependenciesMax} files"
                : failure ?? $"it did not read {_files?.Current ?? "its units and packages"} in time",
        };
    }

    private static IEnumerable<DependencyDigest> Named(string kind, IEnumerable<string> names, Func<string, string?> valueOf) =>
        from name in names
        let value = valueOf(name)
        where value is not null
        select new DependencyDigest { Kind = kind, Name = name, Value = value };

    private async Task<DependencyDigest[]> ListAsync(StandbyScope scope, string key)
    {
        (ClusterConfiguration configuration, CancellationToken timeout) = (scope.Configuration, scope.Timeout);
        _files = null;
        StandbyResource[] resources = await scope.ResourcesAsync();
        Task<NodeAccounts> lookup =
            NodeAccounts.FindAsync(resources.SelectMany(one => one.Users), resources.SelectMany(one => one.Groups), timeout);
        InstalledPackages packages =
            await InstalledPackages.FindAsync(resources.SelectMany(one => one.Programs.Concat(one.Definitions)), timeout);
        NodeAccounts accounts = await lookup;

        // The threads of the pool also renew the lease.
        return await NodeAccounts.NameOwnersAsync(
            await Task.Factory.StartNew(Read, timeout, TaskCreationOptions.LongRunning, TaskScheduler.Default), timeout);

        DependencyDigest[] Read()
        {
            ServiceStorage storage = new(StandbyResource.StorageOf(configuration));
            FileSurvey files = _files = new(storage, new(key, IdentitiesOf(configuration)), timeout);
            return
            [
                .. from resource in resources
                   from found in Of(resource, storage, files)
                   where !IgnoredFiles.Matches(resource.Ignored, found.Kind == "file" ? found.Name : $"{found.Kind}:{found.Name}")
                   group (found, resource.Service.Name) by (found.Kind, found.Name) into same
                   select same.First().found with { Services = [.. same.Select(use => use.Name).Distinct()] },
            ];
        }

        IEnumerable<DependencyDigest> Of(StandbyResource resource, ServiceStorage storage, FileSurvey files)
        {
            string[] names = [.. packages.Of(resource.Programs.Concat(resource.Definitions))];
            return
            [
                .. Named("package", names, name => packages.Versions[name].FirstOrDefault()),
                .. Named("user", resource.Users, accounts.Users.GetValueOrDefault),
                .. Named("group", resource.Groups, accounts.Groups.GetValueOrDefault),
                .. Named("membership", resource.Users, accounts.Memberships.GetValueOrDefault),
                .. resource.Programs.Where(program => program.StartsWith('/') && !packages.Has(program)).SelectMany(files.OfProgram),
                .. resource.PathsWith(names).Concat(names.SelectMany(name => packages.Files[name]))
                    .Where(path => path.StartsWith('/') && !IgnoredFiles.IsUsual(path)).SelectMany(files.Of),
                .. resource.Added.SelectMany(path => !path.StartsWith('/') ? [FileSurvey.Unread(path, "not an absolute path")]
                    : files.Of(path) is [] && !storage.Contains(path) && !Path.Exists(path) ? [FileSurvey.Unread(path, "missing")]
                    : files.Of(path)),
            ];
        }
    }

    private string[] IdentitiesOf(ClusterConfiguration configuration) =>
    [
        Environment.MachineName, node.Value.Split('.')[0] is [>= 'A', ..] label ? label : node.Value,
        .. NetworkInterface.GetAllNetworkInterfaces().Where(link => link.NetworkInterfaceType != NetworkInterfaceType.Loopback)
            .SelectMany(link => link.GetIPProperties().UnicastAddresses).Select(own => own.Address.ToString())
            .Except(StandbyResource.AddressesOf(configuration)),
    ];
}
