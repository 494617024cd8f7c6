namespace Quorate.Tests.EndToEnd.Labs;

/// <summary>A shared lab in which each node has two fence devices.</summary>
public sealed class FencedLab : SharedLab
{
    protected override Task<Lab> UpAsync() => Lab.UpAsync(options: "--fence");
}
