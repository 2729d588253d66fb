using System.Net;
using AkkaHa.Api.Endpoints;
using AkkaHa.Api.SignIn;
using AkkaHa.Client;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Settings;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaHa.Api;

/// <summary>
/// One listener of a node's API. The Unix socket and the network each have their own server, so they fail
/// independently.
/// </summary>
internal sealed class ApiServer : IAsyncDisposable
{
    // The largest command describes one guest.
    private const int MaxRequestBytes = 1024 * 1024;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(10);

    private readonly WebApplication _web;
    private readonly IDisposable? _resource;

    private ApiServer(WebApplication web, IDisposable? resource) => (_web, _resource) = (web, resource);

    public string Address => _web.Urls.Single();

    /// <summary>
    /// Serves local clients on a Unix socket. Members of <paramref name="group"/> (null for the process's group) may
    /// connect, and get <paramref name="role"/>.
    /// </summary>
    /// <exception cref="IOException">It cannot listen there. The message gives the reason as a phrase.</exception>
    public static Task<ApiServer> OnSocket(
        string path, string? group, Role role, Gateway gateway, TimeProvider time, CancellationToken stop)
    {
        var socket = LocalSocket.Create(path, group);
        return Start(
            (builder, connections) =>
            {
                builder.Services.AddAccessPolicies(typeof(PeerHandler));
                builder.Services.Configure<SocketTransportOptions>(o => o.CreateBoundListenSocket = _ => socket.Socket);
                builder.WebHost.ConfigureKestrel(o => o.ListenUnixSocket(
                    path, listen => listen.Use(next => connection => ServePeer(connections, connection, role, next))));
            },
            socket, gateway, new PeerApis([]), time, stop);
    }

    /// <summary>
    /// Serves the network over TLS. <paramref name="certificate"/> has the node's certificate and the CA for client
    /// certificates. <paramref name="users"/> is the password file; null disables password sign-in.
    /// <paramref name="site"/> is the site's own certificate, if there is one.
    /// </summary>
    /// <exception cref="IOException">It cannot listen there.</exception>
    /// <exception cref="InvalidOperationException">The certificate cannot be used.</exception>
    public static Task<ApiServer> OnNetwork(
        IPEndPoint endpoint, TlsSettings certificate, string? users, IReadOnlyCollection<PeerSettings> nodes,
        Gateway gateway, TimeProvider time, CancellationToken stop, SiteCertificate? site = null)
    {
        var tls = new ServerTls(certificate.Files, gateway.Log.Warn) { Site = site };
        var passwords = users is null ? null : new Passwords(users, time, gateway.Log.Warn);
        var https = new TlsHandshakeCallbackOptions { OnConnection = hello => new(tls.Options(HostOf(hello))) };
        return Start(
            (builder, connections) =>
            {
                builder.Services.AddSingleton(tls).AddSingleton(new Revocable(gateway.AccessList, time))
                    .AddAccessPolicies(typeof(PasswordHandler), typeof(TokenHandler), typeof(CertificateHandler));
                if (passwords is not null)
                    builder.Services.AddSingleton(passwords);
                builder.WebHost.ConfigureKestrel(o => o.Listen(endpoint, listen =>
                {
                    listen.Use(next => connection => ServeHost(connections, connection, next));
                    listen.UseHttps(https);
                }));
            },
            passwords, gateway, new PeerApis(nodes), time, stop);
    }

    public async ValueTask DisposeAsync()
    {
        await _web.DisposeAsync().ConfigureAwait(false);
        _resource?.Dispose();
    }

    private static async Task<ApiServer> Start(
        Action<WebApplicationBuilder, Connections> listen, IDisposable? resource,
        Gateway gateway, PeerApis peerApis, TimeProvider time, CancellationToken stop)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRoutingCore();
        builder.Services.ConfigureHttpJsonOptions(
            o => JsonBodies.RefuseNulls(ApiJson.Configured(o.SerializerOptions)));
        builder.Services.Configure<RouteHandlerOptions>(o => o.ThrowOnBadRequest = true);
        builder.Services.AddSingleton<IHostLifetime, OuterLifetime>();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(o =>
        {
            o.AddServerHeader = false;
            o.Limits.MaxRequestBodySize = MaxRequestBytes;
            o.Limits.KeepAliveTimeout = IdleTimeout;
            o.Limits.RequestHeadersTimeout = HeadersTimeout;
        });
        var origins = new BrowserOrigins(peerApis);
        builder.Services.AddSingleton<ICorsPolicyProvider>(origins).AddCors();
        var connections = new Connections();
        listen(builder, connections);
        var web = builder.Build();
        web.Use(ErrorResponses.InvokeAsync).UseRouting();
        web.UseCors().Use(origins.RefuseOtherSites).UseAuthentication().UseAuthorization();
        web.Use(connections.TrackAsync).Use(JsonBodies.CheckAsync);
        AllEndpoints.Map(web, gateway, peerApis, time);
        var server = new ApiServer(web, resource);
        try
        {
            await web.StartAsync(stop).ConfigureAwait(false);
            return server;
        }
        catch
        {
            await server.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    // A client that connects to an address sends no name.
    private static string HostOf(TlsHandshakeCallbackContext hello) =>
        hello.ClientHelloInfo.ServerName is { Length: > 0 } name ? name
        : hello.Connection.LocalEndPoint is IPEndPoint { Address: var own }
            ? $"{(own.IsIPv4MappedToIPv6 ? own.MapToIPv4() : own)}"
        : "";

    /// <summary>Identifies the peer of a Unix socket before anything is read from it.</summary>
    private static Task ServePeer(Connections all, ConnectionContext connection, Role role, ConnectionDelegate next)
    {
        var user = PeerUser.Of(connection.Features.Get<IConnectionSocketFeature>()!.Socket);
        connection.Features.Set(Caller.Of(user, role));
        return all.ServeAsync(connection, user.Name, isExempt: user.IsTrusted, next);
    }

    private static Task ServeHost(Connections all, ConnectionContext connection, ConnectionDelegate next)
    {
        var client = Connections.ClientOf(((IPEndPoint)connection.RemoteEndPoint!).Address);
        return all.ServeAsync(connection, client, isExempt: false, next);
    }

    /// <summary>Does nothing, because the node's own .NET host handles signals and shutdown.</summary>
    private sealed class OuterLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
