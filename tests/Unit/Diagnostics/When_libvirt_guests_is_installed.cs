using System.Text.RegularExpressions;
using Quorate.Executor.Core.Agents;

namespace Quorate.Tests.Unit.Diagnostics;

/// <summary>Source: libvirt-guests.sh, which assigns its default and then reads the settings.</summary>
public sealed class When_libvirt_guests_is_installed
{
    private const string Upstream = "ON_BOOT=\"start\"\n    if [ \"x$ON_BOOT\" != xstart ]; then";
    private const string Debian = "ON_BOOT=\"ignore\"";

    [Theory]
    [InlineData(true, Upstream, "", true)]
    [InlineData(true, Upstream, "#ON_BOOT=ignore", true)]
    [InlineData(true, Upstream, "ON_BOOT=ignore", false)]
    [InlineData(true, Upstream, "ON_BOOT=start\nON_BOOT=", false)]
    [InlineData(false, Upstream, "", false)]
    [InlineData(true, Debian, "#ON_BOOT=start", false)]
    [InlineData(true, Debian, "export ON_BOOT='start' # as before", true)]
    public void The_last_assignment_decides_whether_it_starts_guests(bool isEnabled, string script, string settings, bool starts)
    {
        Dictionary<string, string> files = new() { ["/usr/libexec/libvirt-guests.sh"] = script, [GuestScript.RedHatSettings] = settings };

        IEnumerable<string> assignments = GuestScript.Files(isEnabled).SelectMany(file => files.GetValueOrDefault(file, "").Split('\n'))
            .Where(line => Regex.IsMatch(line, GuestScript.Pattern));

        Assert.Equal(starts, GuestScript.StartsGuests(string.Join('\n', assignments)));
    }
}
