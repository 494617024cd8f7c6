using System.Text;

namespace Quorate.Cli.Files;

/// <summary>Reads a secret from somewhere else than the command line, which the shell's history and the process list show.</summary>
internal static class SecretInput
{
    public const string StandardInput = "-";

    private const int LengthMax = 4_096;
    private const char ControlC = '\u0003', ControlD = '\u0004', ControlU = '\u0015';

    /// <summary>Reads a file without its final line break, or one line of standard input. A terminal shows a prompt and no echo.</summary>
    /// <param name="name">What is asked for.</param>
    /// <param name="source">A file, or <see cref="StandardInput"/>.</param>
    /// <exception cref="InvalidDataException">It cannot be read, or is empty or too long. The message does not quote it.</exception>
    public static string Read(string name, string source)
    {
        try
        {
            string secret = source != StandardInput ? ReadFile(source) : Console.IsInputRedirected ? ReadLine() : Prompt(name);
            return secret.Length is > 0 and <= LengthMax ? secret
                : throw new IOException(secret.Length == 0 ? "it is empty" : $"it is longer than {LengthMax} characters");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // A missing file is often the secret itself, typed in its place.
            string reason = failure is FileNotFoundException or DirectoryNotFoundException ? "there is no such file" : failure.Message;
            string place = source == StandardInput ? "standard input" : "its file";
            throw new InvalidDataException($"cannot read {name} from {place}: {reason}");
        }
    }

    private static string ReadFile(string file)
    {
        using StreamReader reader = new(file);
        char[] text = new char[2 * LengthMax];
        return new string(text, 0, reader.ReadBlock(text)).TrimEnd('\r', '\n');
    }

    private static string ReadLine()
    {
        StringBuilder line = new();
        while (line.Length < 2 * LengthMax && Console.In.Read() is >= 0 and not '\n' and var letter)
        {
            line.Append((char)letter);
        }

        return line.ToString().TrimEnd('\r').TrimStart('\uFEFF');
    }

    private static string Prompt(string name)
    {
        // A signal would not end the wait for a key. This also turns the echo off, which must precede the prompt.
        Console.TreatControlCAsInput = true;
        _ = Console.KeyAvailable;
        Console.Error.Write($"{name}: ");
        StringBuilder typed = new();
        ConsoleKeyInfo key;
        while ((key = Console.ReadKey(intercept: true)) is { Key: not ConsoleKey.Enter, KeyChar: not (ControlC or ControlD) })
        {
            _ = key.Key == ConsoleKey.Backspace ? typed.Remove(Math.Max(0, typed.Length - 1), Math.Min(1, typed.Length))
                : key.KeyChar == ControlU ? typed.Clear()
                : char.IsControl(key.KeyChar) ? typed : typed.Append(key.KeyChar);
        }

        Console.TreatControlCAsInput = false;
        Console.Error.WriteLine();
        return key.KeyChar == ControlC ? throw new IOException("interrupted") : typed.ToString();
    }
}
