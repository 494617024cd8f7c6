using Microsoft.AspNetCore.Components;
using Quorate.Contracts.Views;

namespace Quorate.Scheduler.Dashboard;

/// <summary>A component that loads its content from the API, and then renders once.</summary>
public abstract class View : ComponentBase
{
    [Parameter, EditorRequired]
    public required Visit Visit { get; set; }

    protected ClusterView Cluster => Visit.Cluster;

    /// <inheritdoc/>
    public override async Task SetParametersAsync(ParameterView parameters)
    {
        parameters.SetParameterProperties(this);
        await LoadAsync();
        await base.SetParametersAsync(ParameterView.Empty);
    }

    protected virtual Task LoadAsync() => Task.CompletedTask;
}
