using System.IO.Compression;
using ICSharpCode.SharpZipLib;
using ICSharpCode.SharpZipLib.BZip2;

namespace Quorate.Cli.Import;

/// <summary>Reads a file or a pipe, which may be compressed.</summary>
internal static class ImportInput
{
    private const int BytesMax = 64 * 1024 * 1024;

    /// <exception cref="IOException">It is unreadable, damaged or too large.</exception>
    public static async Task<string> ReadAsync(string path, CancellationToken cancellation)
    {
        if (path.Length == 0 || Directory.Exists(path))
        {
            throw new IOException("this is not a file; name one, or - for standard input");
        }

        await using Stream source = path == "-" ? Console.OpenStandardInput() : File.OpenRead(path);
        await using MemoryStream raw = await LoadAsync(source, cancellation);
        try
        {
            await using Stream? packed = raw.GetBuffer() switch
            {
                [(byte)'B', (byte)'Z', (byte)'h', ..] => new BZip2InputStream(raw),
                [0x1F, 0x8B, ..] => new GZipStream(raw, CompressionMode.Decompress),
                _ => null,
            };
            using StreamReader reader = new(packed is null ? raw : await LoadAsync(packed, cancellation));
            return await reader.ReadToEndAsync(cancellation);
        }
        catch (Exception failure)
            when (failure is SharpZipBaseException or InvalidDataException or EndOfStreamException or IndexOutOfRangeException)
        {
            throw new IOException("the compressed file is damaged", failure);
        }
    }

    /// <summary>Reads up to a bound, because a pipe has no length.</summary>
    private static async Task<MemoryStream> LoadAsync(Stream source, CancellationToken cancellation)
    {
        MemoryStream all = new();
        byte[] buffer = new byte[64 * 1024];
        while (await source.ReadAsync(buffer, cancellation) is > 0 and int count)
        {
            all.Write(buffer, 0, all.Length + count <= BytesMax ? count : throw new IOException("it is larger than 64 MiB"));
        }

        all.Position = 0;
        return all;
    }
}
