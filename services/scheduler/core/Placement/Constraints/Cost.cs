using System.Runtime.CompilerServices;
using Quorate.Scheduler.Core.Placement.Rules;

namespace Quorate.Scheduler.Core.Placement.Constraints;

/// <summary>The cost of the nodes that a <see cref="GroupSearch"/> has chosen. The parts are compared in this order.</summary>
/// <param name="idle">Services that do not run, each weighted by its priority.</param>
/// <param name="moves">Services that run and have to move.</param>
/// <param name="missed">Services that do not get the node that was asked for.</param>
/// <param name="penalties">Those of the <see cref="NodeScorers"/> for the other services' nodes.</param>
internal readonly struct Cost(int idle, int moves, int missed, Penalties penalties) : IComparable<Cost>
{
    private readonly (int Idle, int Moves, int Missed) _counts = (idle, moves, missed);
    private readonly Penalties _penalties = penalties;

    public Cost Plus(in Cost other)
    {
        Penalties sum = _penalties;
        for (int index = 0; index < Penalties.Length; index++)
        {
            sum[index] += other._penalties[index];
        }

        return new(_counts.Idle + other._counts.Idle, _counts.Moves + other._counts.Moves, _counts.Missed + other._counts.Missed, sum);
    }

    public int CompareTo(Cost other) =>
        _counts.CompareTo(other._counts) is not 0 and var order ? order : _penalties[..].SequenceCompareTo(other._penalties[..]);
}

/// <summary>One number for each of the <see cref="NodeScorers"/>, with room for more.</summary>
[InlineArray(Length)]
internal struct Penalties
{
    public const int Length = 13;

    private int _first;
}
