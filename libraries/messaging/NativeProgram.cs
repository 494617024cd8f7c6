namespace Quorate.Hosting;

/// <summary>Why a use of reflection works under NativeAOT.</summary>
internal static class NativeProgram
{
    public const string KeepsOurAssemblies = "quorate-daemon keeps these types with all their members; see services/daemon.";
}
