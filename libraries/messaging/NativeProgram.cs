namespace Quorate.Hosting;

/// <summary>Why a use of reflection works under NativeAOT.</summary>
internal static class NativeProgram
{
    public const string KeepsOurAssemblies = "A native program must keep these types with all their members; see docs/decisions/0073.";
}
