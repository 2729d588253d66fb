using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using AkkaHa.Cluster.Events;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire;
using AkkaHa.TestSupport;

namespace AkkaHa.Api.Tests;

/// <summary>The real server on a Unix socket and a loopback port, with a fake node behind it.</summary>
internal sealed class ServedApi : IAsyncDisposable
{
    private static readonly string _hash = PasswordHash.Of("secret");

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaha-api-");
    private TimeProvider _time = TimeProvider.System;
    private ApiServer? _local;
    private ApiServer? _network;

    /// <summary>The nodes of the cluster.</summary>
    public static IReadOnlyCollection<PeerSettings> Nodes { get; } = [new(new("pve1"), "127.0.0.1", 4400, 1), new(new("pve2"), "127.0.0.2", 4400, 1)];

    /// <summary>The messages that reached the gateway.</summary>
    public List<object> Asked { get; } = [];

    /// <summary>The events that the node was asked to record.</summary>
    public List<RecordEvent> Recorded { get; } = [];

    /// <summary>The timeout of the latest request.</summary>
    public TimeSpan Timeout { get; private set; }

    /// <summary>The gateway's reply, or a task for it.</summary>
    public Func<object, object> Answer { get; set; } = Answers.To;

    /// <summary>The node's settings, which it needs only to create a canary.</summary>
    public NodeSettings? Settings { get; set; }

    public ManualTime ListTime { get; } = new();

    public AccessList List => field ??= new("pve1", () => [], ListTime);

    public string Socket => Path.Combine(_folder.FullName, "api.sock");

    /// <summary>A client on the socket, as the user who runs the tests.</summary>
    public HttpClient Http { get; private set; } = null!;

    public string Address => _network!.Address;

    /// <summary>Serves only the socket.</summary>
    public static async Task<ServedApi> Start()
    {
        var api = new ServedApi();
        api._local = await ApiServer.OnSocket(
            api.Socket, null, Role.Operator, api.Gateway(null), TimeProvider.System, CancellationToken.None);
        api.Http = Client(api.Socket);
        return api;
    }

    /// <summary>
    /// Serves the socket and the network. Each role has a user named after it, with the password <c>secret</c>.
    /// </summary>
    public static async Task<ServedApi> StartWithNetwork(
        bool isListConfirmed = true, SiteCertificate? site = null, TimeProvider? time = null)
    {
        var api = await Start();
        api._time = time ?? api._time;
        var authority = new CertificateAuthority(api.File("ca"), TimeProvider.System);
        authority.Create("test", TimeSpan.FromDays(1));
        authority.Issue("pve1", ["127.0.0.1"], api.File("pve1.p12"), null, TimeSpan.FromDays(1));
        authority.Issue("alice", [], api.File("alice.p12"), null, TimeSpan.FromDays(1));
        api.Write("users", string.Join('\n', Enum.GetNames<Role>().Select(role => $"{role.ToLowerInvariant()} {role.ToLowerInvariant()} {_hash}")));
        api._network = await api.Serve(new IPEndPoint(IPAddress.Loopback, 0), "pve1.p12", site);
        if (isListConfirmed)
            api.List.Confirm(api.List.Timestamp());
        return api;
    }

    /// <summary>Serves the same fake node at another address, with another certificate.</summary>
    public Task<ApiServer> Serve(IPEndPoint address, string certificate, SiteCertificate? site = null) => ApiServer.OnNetwork(
        address, new TlsSettings(File(certificate), null, File("ca/ca.pem")), File("users"), Nodes,
        Gateway(List), _time, CancellationToken.None, site);

    public async Task StopNetwork()
    {
        await _network!.DisposeAsync();
        _network = null;
    }

    /// <summary>Returns its secret.</summary>
    public string AddToken(string name, string role, TimeSpan? lifetime = null)
    {
        var (secret, now) = (TokenSecret.New(), DateTimeOffset.UtcNow);
        var end = now + (lifetime ?? TimeSpan.FromDays(1));
        var tokens = List.Book.Tokens.Add(new(name, role, TokenSecret.Hash(secret), now, end));
        List.Take(List.Book with { Tokens = tokens });
        return secret;
    }

    public string File(string name) => Path.Combine(_folder.FullName, name);

    public void Write(string name, string text)
    {
        System.IO.File.WriteAllText(File(name), text);
        if (!OperatingSystem.IsWindows())
            System.IO.File.SetUnixFileMode(File(name), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <summary>A client's trust in the cluster's authority.</summary>
    public X509ChainPolicy Trust() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(File("ca/ca.pem")) },
        RevocationMode = X509RevocationMode.NoCheck,
    };

    /// <summary>A client on the network.</summary>
    /// <param name="user">The user name, or null for an anonymous client.</param>
    /// <param name="password">The password.</param>
    /// <param name="certificate">The client certificate.</param>
    public HttpClient Guest(string? user = null, string password = "secret", X509Certificate2? certificate = null)
    {
        var handler = new SocketsHttpHandler
        {
            SslOptions = new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = Trust(),
                ClientCertificates = certificate is null ? null : [certificate],
                LocalCertificateSelectionCallback = certificate is null ? null : (_, _, _, _, _) => certificate,
            },
        };
        var http = new HttpClient(handler) { BaseAddress = new Uri(Address) };
        if (user is not null)
            http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}")));
        return http;
    }

    /// <summary>Sends a message as the CLI does.</summary>
    public Task<HttpResponseMessage> Send(object message, params (string Name, string Value)[] headers) =>
        Send(WireFormat.ManifestOf(message), WireFormat.Write(message), headers);

    public async Task<HttpResponseMessage> Send(string manifest, byte[] body, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/gateway") { Content = new ByteArrayContent(body) };
        request.Headers.Add("AkkaHa-Message", manifest);
        foreach (var (name, value) in headers)
            request.Headers.Add(name, value);
        return await Http.SendAsync(request);
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _local!.DisposeAsync();
        if (_network is not null)
            await _network.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private static HttpClient Client(string socket) => new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, stop) =>
        {
            var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), stop);
            return new NetworkStream(connection, ownsSocket: true);
        },
    })
    {
        BaseAddress = new Uri("http://node/"),
    };

    /// <summary>The commands that were submitted so far. It may be called while a page polls.</summary>
    public List<Submit> Submitted() => Received<Submit>();

    public List<T> Received<T>()
    {
        lock (Asked)
            return [.. Asked.OfType<T>()];
    }

    private Gateway Gateway(AccessList? list) => new(Ask, Recorded.Add, TimeProvider.System)
    {
        AccessList = list,
        Canaries = new(() => Settings!, TimeProvider.System),
    };

    private Task<object> Ask(object message, TimeSpan timeout, CancellationToken stop)
    {
        lock (Asked)
            Asked.Add(message);
        Timeout = timeout;
        var answer = Answer(message);
        return answer as Task<object> ?? Task.FromResult(answer);
    }
}
