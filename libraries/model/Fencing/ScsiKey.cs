using System.Security.Cryptography;
using System.Text;

namespace Quorate.Model.Fencing;

/// <summary>Supplies the reservation key that fence_scsi would otherwise derive by querying corosync.</summary>
internal static class ScsiKey
{
    /// <summary>Sixteen hexadecimal digits. Disks store the key, so the formula must not change between versions.</summary>
    public static string Of(string cluster, string node) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{cluster}/{node}")))[..16];
}
