using System.Runtime.CompilerServices;

// Programs compiled against 0.4.0 or earlier look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(Quorate.Quorum.Core.Fencing.FenceAction))]
[assembly: TypeForwardedTo(typeof(Quorate.Quorum.Core.Fencing.FenceOutcome))]
[assembly: TypeForwardedTo(typeof(Quorate.Quorum.Core.Fencing.FenceProcedure))]
[assembly: TypeForwardedTo(typeof(Quorate.Quorum.Core.Fencing.FenceResult))]
[assembly: TypeForwardedTo(typeof(Quorate.Quorum.Core.Fencing.FenceStep))]
[assembly: TypeForwardedTo(typeof(Quorate.Quorum.Core.Fencing.FenceTarget))]
[assembly: TypeForwardedTo(typeof(Quorate.Quorum.Core.QuorumTiming))]
