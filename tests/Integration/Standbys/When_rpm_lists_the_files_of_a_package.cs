using Quorate.Executor.Service.Standbys;

namespace Quorate.Tests.Integration.Standbys;

public sealed class When_rpm_lists_the_files_of_a_package
{
    /// <summary>Prints what rpm 4.18 does. The package has as many files as a large one.</summary>
    private const string Rpm = """
        case "$*" in
          *--file*) printf 'shop\nfile /opt/own is not owned by any package\nshop-tools\nshop\n'; exit 1 ;;
          *'-- shop shop-tools')
            printf 'shop\t2:1.4-3.el9\t%s\t%s\n' l /doc/COPYING '' /etc/shop c '/etc/shop/my site.conf' cn /etc/shop/shop.conf \
              cg /etc/shop/state '' /usr/lib/systemd/system/shop.service '' /usr/sbin/shopd
            printf 'shop\t2:1.4-3.el9\td\t/usr/share/doc/shop/%s.html\n' $(seq 12000)
            printf 'shop-tools\t0:1.4-3.el9\t\t/usr/sbin/shopctl\n' ;;
        esac
        """;

    [Fact]
    public async Task Each_file_leads_to_its_package_with_its_version_and_configuration()
    {
        string[] paths = ["/sbin/shopd", "/opt/own", "/usr/sbin/shopctl", "/usr/lib/systemd/system/shop.service"];

        InstalledPackages packages = await InstalledPackages.OfRpmAsync(["sh", "-c", Rpm, "rpm"], paths, default);

        Assert.Equal(
            ["shop 2:1.4-3.el9", "shop-tools 0:1.4-3.el9"],
            packages.Of(paths).Select(name => $"{name} {packages.Versions[name].Single()}"));
        Assert.Equal(["/etc/shop/my site.conf", "/etc/shop/shop.conf"], packages.Files["shop"]);
        Assert.False(packages.Has("/opt/own"));
    }

    [Fact]
    public Task An_output_that_is_too_long_is_not_taken_for_the_whole() =>
        Assert.ThrowsAsync<IOException>(() => InstalledPackages.OfRpmAsync(["sh", "-c", "head -c 9M /dev/zero"], ["/a"], default));
}
