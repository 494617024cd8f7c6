using System.Net;
using System.Net.ServerSentEvents;
using System.Text.Json;
using Quorate.Contracts.Views;

namespace Quorate.Client.Http;

/// <summary>One connection of an event stream. An item without data is a keepalive, which carries the current position.</summary>
internal sealed class EventConnection : IAsyncDisposable
{
    /// <summary>A scheduler sends a keepalive every 15 s.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(45);

    private readonly HttpTransport _transport;
    private readonly HttpResponseMessage _response;
    private readonly CancellationToken _cancellation;
    private readonly CancellationTokenSource _silence;
    private readonly IAsyncEnumerator<SseItem<EventView?>> _items;

    private EventConnection(HttpTransport transport, HttpResponseMessage response, Stream stream, CancellationToken cancellation)
    {
        (_transport, _response, _cancellation) = (transport, response, cancellation);
        _silence = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        _items = SseParser
            .Create(stream, static (_, data) => data.IsEmpty ? null : JsonSerializer.Deserialize(data, ClientJson.Default.EventView))
            .EnumerateAsync(_silence.Token).GetAsyncEnumerator(_silence.Token);
    }

    public SseItem<EventView?> Current => _items.Current;

    /// <summary>Connects and reads the first item, so that a scheduler that ends every stream at once counts as unavailable.</summary>
    public static async Task<EventConnection> OpenAsync(HttpTransport transport, string path, string? after, CancellationToken cancellation)
    {
        HttpResponseMessage response = await transport.SendAsync(
            HttpMethod.Get, ApiPath.Of(path, ("after", after)), null, transport.RequestTimeout, cancellation,
            HttpCompletionOption.ResponseHeadersRead, static headers => headers.Accept.ParseAdd("text/event-stream")).ConfigureAwait(false);
        if (response.StatusCode != HttpStatusCode.OK)
        {
            using (response)
            {
                string body = await ReadErrorAsync(response, transport.RequestTimeout, cancellation).ConfigureAwait(false);
                throw ApiResponse.Failure(response, body);
            }
        }

        Stream stream = await response.Content.ReadAsStreamAsync(cancellation).ConfigureAwait(false);
        EventConnection connection = new(transport, response, stream, cancellation);
        try
        {
            return await connection.MoveNextAsync().ConfigureAwait(false)
                ? connection
                : throw new ClusterUnavailableException($"{response.RequestMessage?.RequestUri} ended the event stream at once");
        }
        catch
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Returns false when the connection has ended or has been silent for too long.</summary>
    public async Task<bool> MoveNextAsync()
    {
        _silence.CancelAfter(SilenceMax);
        try
        {
            if (await _items.MoveNextAsync().ConfigureAwait(false))
            {
                // The time that the caller spends on an event is not silence.
                _silence.CancelAfter(Timeout.InfiniteTimeSpan);
                return true;
            }
        }
        catch (JsonException malformed)
        {
            throw ApiResponse.Malformed(_response, malformed);
        }
        catch (Exception broken) when (broken is IOException or HttpRequestException or OperationCanceledException)
        {
            _cancellation.ThrowIfCancellationRequested();
        }

        _transport.PreferNext();
        return false;
    }

    public async ValueTask DisposeAsync()
    {
        await _items.DisposeAsync().ConfigureAwait(false);
        _response.Dispose();
        _silence.Dispose();
    }

    private static async Task<string> ReadErrorAsync(HttpResponseMessage response, TimeSpan timeout, CancellationToken cancellation)
    {
        using var bound = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        bound.CancelAfter(timeout);
        try
        {
            return await response.Content.ReadAsStringAsync(bound.Token).ConfigureAwait(false);
        }
        catch (Exception broken) when (broken is HttpRequestException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return broken.Message;
        }
    }
}
