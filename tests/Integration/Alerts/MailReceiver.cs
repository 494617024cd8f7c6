using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using MimeKit;

namespace Quorate.Tests.Integration.Alerts;

/// <summary>A mail server on loopback. It refuses the recipient nobody@example.com, and any login.</summary>
internal sealed class MailReceiver : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _serving;

    public MailReceiver()
    {
        _listener.Start();
        _serving = Task.Run(async () =>
        {
            while (true)
            {
                using TcpClient client = await _listener.AcceptTcpClientAsync();
                await ServeAsync(client).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        });
    }

    public ConcurrentQueue<MimeMessage> Received { get; } = new();

    public string Url => $"smtp://{_listener.LocalEndpoint}";

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ServeAsync(TcpClient client)
    {
        using StreamReader reader = new(client.GetStream());
        await using StreamWriter writer = new(client.GetStream()) { AutoFlush = true, NewLine = "\r\n" };
        await writer.WriteLineAsync("220 test");
        while (await reader.ReadLineAsync() is { } command)
        {
            if (command == "DATA")
            {
                await writer.WriteLineAsync("354 continue");
                StringBuilder text = new();
                while (await reader.ReadLineAsync() is { } line and not ".")
                {
                    text.Append(line.StartsWith('.') ? line[1..] : line).Append("\r\n");
                }

                Received.Enqueue(await MimeMessage.LoadAsync(new MemoryStream(Encoding.UTF8.GetBytes($"{text}"))));
            }

            await writer.WriteLineAsync(command.Contains("nobody@", StringComparison.Ordinal) ? "550 no such user" : "250 queued");
        }
    }
}
