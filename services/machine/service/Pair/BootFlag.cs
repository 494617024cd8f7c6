using Quorate.Machine.Core.Pair;

namespace Quorate.Machine.Service.Pair;

/// <summary>A flag that outlasts a restart of quorate-pair, but not a boot.</summary>
internal sealed class BootFlag(string name, LocalMachine machine)
{
    private readonly string _path = $"{PairStatus.Directory}/{name}";
    private bool? _isSet;

    public bool IsSet
    {
        get => _isSet ??= machine.Host.Exists(_path);
        set
        {
            if (value && !IsSet)
            {
                machine.Host.Write(new(_path, ""));
            }
            else if (IsSet && !value)
            {
                machine.Host.Delete(_path);
            }

            _isSet = value;
        }
    }
}
