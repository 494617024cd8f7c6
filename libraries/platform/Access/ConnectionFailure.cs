namespace Quorate.Hosting.Access;

/// <summary>Why a server could not be asked over HTTP.</summary>
public static class ConnectionFailure
{
    /// <summary>The reason in one sentence. Of a certificate that is refused, .NET's own message says no more than that there is an inner exception.</summary>
    public static string TextOf(Exception failure) =>
        failure is HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } ? failure.GetBaseException().Message : failure.Message;
}
