using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory.Qmp;

/// <summary>
/// The QEMU guest agent behind a Unix socket. Replies to earlier requests may still be in the channel, so
/// <c>guest-sync</c> with a fresh number marks where the current ones begin.
/// </summary>
internal static class GuestAgent
{
    private static long _lastSync = 1_000_000;

    /// <summary>The timeout covers the whole exchange. A missing socket does not count as a silent agent.</summary>
    public static Task<AgentAnswer> PingAsync(
        string path, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken) =>
        AskAsync(path, () => """{"execute":"guest-ping"}""", timeout, time, cancellationToken);

    /// <summary>Sets the guest's clock to this host's.</summary>
    public static Task<AgentAnswer> SetTimeAsync(string path, TimeSpan timeout, TimeProvider time)
    {
        long Nanos() => (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        string Request() => string.Create(
            CultureInfo.InvariantCulture, $$$"""{"execute":"guest-set-time","arguments":{"time":{{{Nanos()}}}}}""");
        return AskAsync(path, Request, timeout, time, CancellationToken.None);
    }

    private static async Task<AgentAnswer> AskAsync(
        string path, Func<string> request, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        if (!File.Exists(path))
            return AgentAnswer.NoChannel;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var exchange = ExchangeAsync(path, request, ended.Token);
        var isInTime = await exchange.IsCompletedWithinAsync(timeout, time, cancellationToken).ConfigureAwait(false);
        await ended.CancelAsync().ConfigureAwait(false);
        return await exchange.ConfigureAwait(false) && isInTime ? AgentAnswer.Answers : AgentAnswer.Silent;
    }

    // The request follows the answer to the sync, so that an agent which wakes up late finds no outdated one.
    private static async Task<bool> ExchangeAsync(string path, Func<string> request, CancellationToken cancellationToken)
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken).ConfigureAwait(false);
            using var stream = new NetworkStream(socket);
            var sync = Interlocked.Increment(ref _lastSync);
            ValueTask Send(string line) => stream.WriteAsync(Encoding.ASCII.GetBytes(line + "\n"), cancellationToken);
            await Send(string.Create(
                CultureInfo.InvariantCulture, $$$"""{"execute":"guest-sync","arguments":{"id":{{{sync}}}}}"""))
                .ConfigureAwait(false);
            using var reader = new StreamReader(stream, Encoding.UTF8);
            var isSynchronized = false;
            while (await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line)
            {
                if (JsonNode.Parse(line) is not JsonObject answer)
                    continue;
                if (isSynchronized)
                    return answer.ContainsKey("return");
                isSynchronized = answer["return"] is JsonValue value
                    && value.TryGetValue<long>(out var number) && number == sync;
                if (isSynchronized)
                    await Send(request()).ConfigureAwait(false);
            }

            return false;
        }
        catch (Exception e) when (e is IOException or SocketException or JsonException or OperationCanceledException
            && !FileShortage.IsCauseOf(e))
        {
            return false;
        }
    }
}
