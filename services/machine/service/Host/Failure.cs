using System.ComponentModel;
using System.Data.Common;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text.Json;
using Quorate.Client;
using Quorate.Hosting.Settings;

namespace Quorate.Machine.Service.Host;

/// <summary>Sorts and shortens exceptions.</summary>
internal static class Failure
{
    private const int BriefCharactersMax = 200;

    /// <summary>True for failures of files, programs and servers, as opposed to bugs.</summary>
    public static bool IsExpected(Exception failure) =>
        failure is SetupException or IOException or UnauthorizedAccessException or SocketException or AuthenticationException
            or HttpRequestException or DbException or TimeoutException or JsonException or CryptographicException or Win32Exception
            or QuorateException or SettingsException
            or TaskCanceledException { InnerException: TimeoutException };

    public static string Brief(Exception failure) =>
        string.Concat(failure.Message.ReplaceLineEndings(" ").Take(BriefCharactersMax)).TrimEnd('.', ' ');

    /// <summary>Null after an expected failure.</summary>
    public static async Task<T?> OrNullAsync<T>(this Task<T> attempt)
        where T : class?
    {
        try
        {
            return await attempt;
        }
        catch (Exception failure) when (IsExpected(failure))
        {
            return null;
        }
    }
}
