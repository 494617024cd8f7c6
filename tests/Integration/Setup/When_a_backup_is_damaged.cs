using Quorate.Machine.Core.Layout;
using Quorate.Machine.Service.Backups;
using Quorate.Quorum.Core;

namespace Quorate.Tests.Integration.Setup;

public sealed class When_a_backup_is_damaged
{
    [Fact]
    public void It_is_refused_or_has_its_whole_content()
    {
        using BackupArchive saved = new();
        saved[BackupArchive.Dump] = string.Join(' ', Enumerable.Range(0, 500));
        string file = saved.PathOf("backup");
        saved.Save(file);
        byte[] whole = File.ReadAllBytes(file);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        Assert.Equal((true, false, false), (IsAccepted(whole), IsAccepted(whole[..(whole.Length / 2)]), IsAccepted([])));
        for (int at = 0; at < whole.Length; at += 7)
        {
            IsAccepted(whole[..at]);
            IsAccepted([.. whole[..at], (byte)~whole[at], .. whole[(at + 1)..]]);
        }

        bool IsAccepted(byte[] bytes)
        {
            using BackupArchive loaded = new();
            File.WriteAllBytes(file, bytes);
            Exception? refusal = Record.Exception(() => loaded.Load(file));
            Assert.True(
                refusal is null ? loaded[BackupArchive.Dump] == saved[BackupArchive.Dump] : refusal is SetupException, $"{refusal}");
            return refusal is null;
        }
    }
}
