using Quorate.Quorum.Core;

namespace Quorate.Quorum.Service.Position;

/// <inheritdoc cref="PositionFile"/>
internal interface IPositionFile
{
    bool IsKept { get; }
    Task WriteAsync(ArbiterSight sight);
}
