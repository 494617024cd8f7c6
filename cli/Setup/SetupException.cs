using System.ComponentModel;
using System.Data.Common;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text.Json;
using Quorate.Cli.Api;
using Quorate.Hosting.Settings;

namespace Quorate.Cli.Setup;

/// <summary>A setup step was refused or failed. The message is for the operator and contains no secret.</summary>
internal sealed class SetupException(string message) : Exception(message)
{
    /// <summary>True if a retry can succeed without action by the operator.</summary>
    public bool IsTransient { get; init; }

    /// <summary>True for failures of files, programs and servers, as opposed to bugs.</summary>
    public static bool IsExpected(Exception failure) =>
        failure is SetupException or IOException or UnauthorizedAccessException or SocketException or AuthenticationException
            or HttpRequestException or DbException or TimeoutException or JsonException or CryptographicException or Win32Exception
            or NoAnswerException or AccessRefusedException or SettingsException
            or TaskCanceledException { InnerException: TimeoutException };
}
