using Quorate.Executor.Guard.Verification;

namespace Quorate.Tests.Integration.Guard;

/// <summary>Source: the ID_FS_LABEL_ENC that <c>blkid -o udev</c> prints.</summary>
public sealed class When_a_device_is_given_by_a_tag
{
    [Theory]
    [InlineData("/dev/sdb1", "/dev/sdb1")]
    [InlineData("LABEL=/my data", @"/dev/disk/by-label/\x2fmy\x20data")]
    [InlineData("--label büro", "/dev/disk/by-label/büro")]
    [InlineData("UUID=\"0a-1b\"", "/dev/disk/by-uuid/0a-1b")]
    [InlineData("PARTLABEL=data_1", "/dev/disk/by-partlabel/data_1")]
    [InlineData("PARTUUID=0a-01", "/dev/disk/by-partuuid/0a-01")]
    public void The_link_of_udev_is_used(string device, string path) => Assert.Equal(path, DeviceTag.PathOf(device));
}
