using Quorate.Tests.Integration.Support;

namespace Quorate.Tests.Integration.Fencing;

/// <summary>A directory of fence agents for one test. The agents append each action to a log.</summary>
internal sealed class FenceSandbox : IDisposable
{
    public const string Power = """<action name="on"/><action name="off"/><action name="status"/><action name="reboot"/>""";
    public const string Fabric = """<action name="on" automatic="1"/><action name="off"/><action name="status"/>""";
    public const string Keys = """<action name="on" on_target="1"/><action name="off"/><action name="status"/>""";
    public const string OffOnly = """<action name="off"/>""";

    public string Root { get; } = Directory.CreateTempSubdirectory("fence-").FullName;

    /// <summary>The calls so far, as "agent action".</summary>
    public string[] Calls => File.Exists($"{Root}/calls") ? File.ReadAllLines($"{Root}/calls") : [];

    /// <summary>Installs <c>fence_NAME</c>. It is off while the flag NAME.off is set, and fails while NAME.broken is set.</summary>
    public void Mock(string name, string actions, string afterOff = "") => AgentFile.Write($"{Root}/fence_{name}", $"""
        #!/bin/sh
        cd {Root}
        action=$(sed -n 's/^action=//p')
        if [ $action = metadata ]; then echo '<resource-agent><actions>{actions}</actions></resource-agent>'; exit; fi
        echo {name} $action >>calls
        if [ -e {name}.broken ]; then echo no route to host 1 >&2; exit 1; fi
        case $action in
          off) touch {name}.off; {afterOff} ;;
          on) rm -f {name}.off ;;
          status) [ ! -e {name}.off ] || exit 2 ;;
        esac
        """);

    /// <summary>Installs a wrapper that runs Debian's agent without a network: cloud agents contact metadata addresses.</summary>
    public void Isolate(string agent) => AgentFile.Write(
        $"{Root}/{agent}", $"#!/bin/sh\nexec unshare --map-root-user --net --pid --mount --fork /usr/sbin/{agent} \"$@\"\n");

    public void Set(string flag) => File.WriteAllText($"{Root}/{flag}", "");

    public void Clear(string flag) => File.Delete($"{Root}/{flag}");

    public void Dispose() => Directory.Delete(Root, recursive: true);
}
