using Quorate.Hosting.Fencing;

namespace Quorate.Quorum.Service.Fencing;

/// <summary>The former name of <see cref="FenceRunProcesses"/>, kept for source compatibility.</summary>
internal sealed class FenceProcesses(string mark) : FenceRunProcesses(mark);
