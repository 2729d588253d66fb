using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;

namespace AkkaHa.Api;

/// <summary>
/// Shares a listener among its clients. At a limit, a new connection replaces an idle one, so that connections which
/// are only held open shut nobody out, not even their own client.
/// </summary>
internal sealed class Connections
{
    public const int MaxPerClient = 64;
    public const int MaxInAll = 512;
    public const int MaxStreamsPerClient = 32;

    private const int Ipv6NetworkBytes = 8;

    private readonly Lock _lock = new();

    // The longest idle first.
    private readonly List<Open> _open = [];
    private readonly Dictionary<string, int> _streams = [];

    /// <summary>A host can have any number of addresses in its IPv6 network, so they count as one client.</summary>
    public static string ClientOf(IPAddress address) =>
        address is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv4MappedToIPv6: false }
            ? Convert.ToHexString(address.GetAddressBytes(), 0, Ipv6NetworkBytes)
            : $"{address.MapToIPv4()}";

    /// <summary>Connection middleware. The connections of an exempt client are neither counted nor closed.</summary>
    public async Task ServeAsync(ConnectionContext connection, string client, bool isExempt, ConnectionDelegate next)
    {
        var open = new Open(client, connection);
        connection.Features.Set(open);
        if (!isExempt && !TryAdmit(open))
            return;
        try
        {
            await next(connection).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
                _open.Remove(open);
        }
    }

    /// <summary>Request middleware for authorized requests. Only those keep a connection from being idle.</summary>
    public async Task TrackAsync(HttpContext http, RequestDelegate next)
    {
        var open = http.Features.Get<Open>()!;
        var streams = IsStream(http) ? 1 : 0;
        lock (_lock)
        {
            if (_streams.GetValueOrDefault(open.Client) + streams > MaxStreamsPerClient)
            {
                throw new RefusedException(
                    StatusCodes.Status429TooManyRequests,
                    $"a client may have {MaxStreamsPerClient} event streams; close one first");
            }

            Count(open, 1, streams);
        }

        try
        {
            await next(http).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
                Count(open, -1, -streams);
        }
    }

    private static bool IsStream(HttpContext http) =>
        http.GetEndpoint()?.Metadata.GetOrderedMetadata<IProducesResponseTypeMetadata>()
            .Any(response => response.ContentTypes.Contains("text/event-stream")) == true;

    private void Count(Open open, int requests, int streams)
    {
        open.Requests += requests;
        if ((_streams[open.Client] = _streams.GetValueOrDefault(open.Client) + streams) == 0)
            _streams.Remove(open.Client);
        if (_open.Remove(open))
            _open.Add(open);
    }

    private bool TryAdmit(Open added)
    {
        Open? replaced = null;
        lock (_lock)
        {
            var byClient = _open.ToLookup(open => open.Client);
            var isClientFull = byClient[added.Client].Count() >= MaxPerClient;
            if (isClientFull || _open.Count >= MaxInAll)
            {
                var candidates = isClientFull
                    ? byClient[added.Client]
                    : byClient.OrderByDescending(client => client.Count()).SelectMany(client => client);
                if ((replaced = candidates.FirstOrDefault(open => open.Requests == 0)) is null)
                    return false;
                _open.Remove(replaced);
            }

            _open.Add(added);
        }

        replaced?.Connection.Abort();
        return true;
    }

    private sealed class Open(string client, ConnectionContext connection)
    {
        public string Client => client;

        public ConnectionContext Connection => connection;

        public int Requests { get; set; }
    }
}
