using Quorate.Cli.Fence;

namespace Quorate.Cli.Pair;

/// <summary>A flag that outlasts a restart of quorate-pair, but not a boot.</summary>
internal sealed class BootFlag(string name)
{
    private readonly string _path = $"{PairStatus.Directory}/{name}";
    private bool? _isSet;

    public bool IsSet
    {
        get => _isSet ??= File.Exists(_path);
        set
        {
            if (value && !IsSet)
            {
                File.WriteAllBytes(_path, []);
            }
            else if (IsSet && !value)
            {
                File.Delete(_path);
            }

            _isSet = value;
        }
    }
}
