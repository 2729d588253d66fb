using System.Globalization;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.ServerSentEvents;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>
/// An API client for any node of the cluster. Each change returns once it is committed. A refusal throws
/// <see cref="AkkaHaException"/>; an unreachable node causes an <see cref="HttpRequestException"/>.
/// </summary>
/// <param name="http">An HTTP client with the node's base address and the credentials.</param>
public sealed class AkkaHaClient(HttpClient http) : IAkkaHaClient, IDisposable
{
    /// <summary>The default path of a node's API socket.</summary>
    public const string DefaultSocket = "/run/akkaha/api.sock";

    // A newer node may add fields to its replies.
    private static readonly JsonSerializerOptions Replies = new(ApiJson.Options)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip,
    };

    /// <summary>Connects to the local node over its socket. The kernel identifies the caller.</summary>
    public static AkkaHaClient Local(string socket = DefaultSocket) => new(new HttpClient(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectCallback = async (_, stop) =>
        {
            var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), stop).ConfigureAwait(false);
                return new NetworkStream(connection, ownsSocket: true);
            }
            catch (Exception e)
            {
                connection.Dispose();
                // .NET's own message for a missing socket file misleadingly mentions an address.
                if (e is SocketException { SocketErrorCode: SocketError.AddressNotAvailable or SocketError.ConnectionRefused })
                    throw new HttpRequestException(
                        HttpRequestError.ConnectionError,
                        $"No daemon listens on {socket}. Start it, or wait until it has started.",
                        e);
                throw;
            }
        },
    })
    {
        BaseAddress = new Uri("http://localhost/"),
    });

    /// <summary>Connects to a remote node with a certificate issued by the cluster's CA.</summary>
    /// <param name="node">The API address, such as <c>https://10.0.0.1:4480</c>.</param>
    /// <param name="authority">The cluster's CA certificate.</param>
    /// <param name="certificate">The client certificate with its private key.</param>
    public static AkkaHaClient Remote(Uri node, X509Certificate2 authority, X509Certificate2 certificate) =>
        new(Https(node, authority, certificate));

    /// <summary>Connects to a remote node with a user name and password.</summary>
    /// <param name="node">The API address, such as <c>https://10.0.0.1:4480</c>.</param>
    /// <param name="authority">The cluster's CA certificate.</param>
    /// <param name="name">The user name.</param>
    /// <param name="password">The password.</param>
    public static AkkaHaClient Remote(Uri node, X509Certificate2 authority, string name, string password)
    {
        var http = Https(node, authority, null);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
            "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{name}:{password}")));
        return new AkkaHaClient(http);
    }

    /// <summary>Connects to a remote node with an API token.</summary>
    /// <param name="node">The API address, such as <c>https://10.0.0.1:4480</c>.</param>
    /// <param name="authority">The CA certificate of the node's certificate; null for the system's trust store.</param>
    /// <param name="token">The token. White space around it is ignored, so it can be the content of a file.</param>
    /// <exception cref="ArgumentException">The address is not HTTPS, or the text is no token.</exception>
    public static AkkaHaClient WithToken(Uri node, X509Certificate2? authority, string token)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(token);
        if (node.Scheme != Uri.UriSchemeHttps)
            throw new ArgumentException("A token is only sent to an https:// address.", nameof(node));
        token = token.TrimStart('\uFEFF').Trim();
        if (token.Length == 0 || !token.All(c => char.IsAsciiLetterOrDigit(c) || c == '_'))
            throw new ArgumentException("Expected the one line that 'akkaha api token create' prints.", nameof(token));
        var http = Https(node, authority, null);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        return new AkkaHaClient(http);
    }

    /// <inheritdoc />
    public Task<ClusterStatus> GetStatusAsync(CancellationToken stop = default) => Get<ClusterStatus>("v1/status", stop);

    /// <inheritdoc />
    public Task<QuorumStatus> GetQuorumAsync(CancellationToken stop = default) => Get<QuorumStatus>("v1/quorum", stop);

    /// <inheritdoc />
    public Task<StorageReport> GetStoragesAsync(CancellationToken stop = default) => Get<StorageReport>("v1/storages", stop);

    /// <inheritdoc />
    public Task<Resource> GetResourceAsync(string id, CancellationToken stop = default) =>
        Get<Resource>($"v1/resources/{Escape(id)}", stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<FoundGuest>> GetFoundAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<FoundGuest>>("v1/found", stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<UnmanagedGuest>> GetUnmanagedAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<UnmanagedGuest>>("v1/unmanaged", stop);

    /// <inheritdoc />
    public Task<Committed> AddResourceAsync(NewResource resource, CancellationToken stop = default) =>
        Send(HttpMethod.Post, "v1/resources", resource, stop);

    /// <inheritdoc />
    public Task<Committed> ChangeResourceAsync(string id, Guest guest, long digest, CancellationToken stop = default) =>
        Send(HttpMethod.Patch, string.Create(CultureInfo.InvariantCulture, $"v1/resources/{Escape(id)}?digest={digest}"), guest, stop);

    /// <inheritdoc />
    public Task<Committed> RemoveResourceAsync(string id, bool purge = false, CancellationToken stop = default) =>
        Send(HttpMethod.Delete, $"v1/resources/{Escape(id)}{(purge ? "?purge=true" : "")}", stop);

    /// <inheritdoc />
    public Task<Committed> SetStateAsync(string id, StateChange change, CancellationToken stop = default) =>
        Send(HttpMethod.Put, $"v1/resources/{Escape(id)}/state", change, stop);

    /// <inheritdoc />
    public Task<Committed> MigrateAsync(string id, Move move, CancellationToken stop = default) =>
        Send(HttpMethod.Post, $"v1/resources/{Escape(id)}/migrate", move, stop);

    /// <inheritdoc />
    public Task<Committed> RelocateAsync(string id, Move move, CancellationToken stop = default) =>
        Send(HttpMethod.Post, $"v1/resources/{Escape(id)}/relocate", move, stop);

    /// <inheritdoc />
    public Task<Committed> RestartAsync(string id, CancellationToken stop = default) =>
        Send(HttpMethod.Post, $"v1/resources/{Escape(id)}/restart", stop);

    /// <inheritdoc />
    public Task<Committed> ClearAsync(string id, CancellationToken stop = default) =>
        Send(HttpMethod.Post, $"v1/resources/{Escape(id)}/clear", stop);

    /// <inheritdoc />
    public Task<Explanation> ExplainAsync(string id, CancellationToken stop = default) =>
        Get<Explanation>($"v1/resources/{Escape(id)}/explain", stop);

    /// <inheritdoc />
    public Task<Plan> PlanAsync(IEnumerable<string> fail, CancellationToken stop = default) =>
        Get<Plan>($"v1/plan?{string.Join('&', fail.Select(node => $"fail={Escape(node)}"))}", stop);

    /// <inheritdoc />
    public Task<Committed> SetMaintenanceAsync(string node, bool enabled, CancellationToken stop = default) =>
        PutMaintenanceAsync(node, new(enabled), stop);

    /// <inheritdoc />
    public Task<Committed> PutMaintenanceAsync(
        string node, Maintenance maintenance, CancellationToken stop = default) =>
        Send(HttpMethod.Put, $"v1/nodes/{Escape(node)}/maintenance", maintenance, stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<DrillReport>> GetDrillsAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<DrillReport>>("v1/drills", stop);

    /// <inheritdoc />
    public Task<Committed> BeginDrillAsync(NewDrill drill, CancellationToken stop = default) =>
        Send(HttpMethod.Post, "v1/drills", drill, stop);

    /// <inheritdoc />
    public Task<Committed> StopDrillAsync(string why, CancellationToken stop = default) =>
        Send(HttpMethod.Post, "v1/drills/stop", new DrillStop(why), stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<ScheduledDrill>> GetDrillSchedulesAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<ScheduledDrill>>("v1/drills/schedules", stop);

    /// <inheritdoc />
    public Task<RollingMaintenance> GetRollingAsync(CancellationToken stop = default) =>
        Get<RollingMaintenance>("v1/rolling", stop);

    /// <inheritdoc />
    public Task<Committed> StartRollingAsync(NewRollingMaintenance request, CancellationToken stop = default) =>
        Send(HttpMethod.Post, "v1/rolling", request, stop);

    /// <inheritdoc />
    public Task<Committed> StopRollingAsync(CancellationToken stop = default) => Send(HttpMethod.Post, "v1/rolling/stop", stop);

    /// <inheritdoc />
    public Task<ClusterActivity> GetActivityAsync(CancellationToken stop = default) =>
        Get<ClusterActivity>("v1/activity", stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<GuestProtection>> GetProtectionAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<GuestProtection>>("v1/protection", stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<ClusterProblem>> GetProblemsAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<ClusterProblem>>("v1/problems", stop);

    /// <inheritdoc />
    public Task<Committed> MuteProblemAsync(ProblemMute mute, CancellationToken stop = default) =>
        Send(HttpMethod.Post, "v1/problems/mute", mute, stop);

    /// <inheritdoc />
    public Task<Committed> BeginRehearsalAsync(NewRehearsal request, CancellationToken stop = default) =>
        Send(HttpMethod.Post, "v1/rehearsals", request, stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<RehearsalReport>> GetRehearsalsAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<RehearsalReport>>("v1/rehearsals", stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<GuestRehearsal>> GetRecoveryTimesAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<GuestRehearsal>>("v1/recovery-times", stop);

    /// <inheritdoc />
    public Task<ClusterShutdown> GetShutdownAsync(CancellationToken stop = default) =>
        Get<ClusterShutdown>("v1/cluster/shutdown", stop);

    /// <inheritdoc />
    public Task<ClusterShutdown> PlanShutdownAsync(NewClusterShutdown request, CancellationToken stop = default) =>
        AskAsync<ClusterShutdown>(HttpMethod.Post, "v1/cluster/shutdown/plan", request, stop);

    /// <inheritdoc />
    public Task<Committed> BeginShutdownAsync(NewClusterShutdown request, CancellationToken stop = default) =>
        Send(HttpMethod.Post, "v1/cluster/shutdown", request, stop);

    /// <inheritdoc />
    public Task<Committed> CancelShutdownAsync(CancellationToken stop = default) =>
        Send(HttpMethod.Delete, "v1/cluster/shutdown", stop);

    /// <inheritdoc />
    public Task<ClusterAutomation> GetOptionsAsync(CancellationToken stop = default) =>
        Get<ClusterAutomation>("v1/cluster/options", stop);

    /// <inheritdoc />
    public Task<Committed> SetOptionsAsync(AutomationChange change, CancellationToken stop = default) =>
        Send(HttpMethod.Patch, "v1/cluster/options", change, stop);

    /// <inheritdoc />
    public Task<Committed> ForceResourceChangeAsync(
        string id, Guest guest, long digest, CancellationToken stop = default) =>
        Send(HttpMethod.Patch,
            FormattableString.Invariant($"v1/resources/{Escape(id)}?digest={digest}&force=true"), guest, stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<ChecklistItem>> GetChecklistAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<ChecklistItem>>("v1/checklist", stop);

    /// <inheritdoc />
    public Task<RebalancePlan> PlanRebalanceAsync(CancellationToken stop = default) =>
        Get<RebalancePlan>("v1/rebalance", stop);

    /// <inheritdoc />
    public Task<RebalancePlan> RebalanceAsync(CancellationToken stop = default) =>
        AskAsync<RebalancePlan>(HttpMethod.Post, "v1/rebalance", null, stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<Outage>> GetOutagesAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<Outage>>("v1/outages", stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<Event>> GetHistoryAsync(string? subject = null, CancellationToken stop = default) =>
        Get<IReadOnlyList<Event>>($"v1/history{(subject is null ? "" : $"?subject={Escape(subject)}")}", stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<Event>> GetEventsAsync(long? since = null, CancellationToken stop = default) =>
        Get<IReadOnlyList<Event>>(
            string.Create(CultureInfo.InvariantCulture, $"v1/events{(since is null ? "" : "?since=")}{since}"), stop);

    /// <inheritdoc />
    public async IAsyncEnumerable<Event> FollowEventsAsync(
        long? since = null, [EnumeratorCancellation] CancellationToken stop = default)
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Get,
            string.Create(CultureInfo.InvariantCulture, $"v1/events/stream{(since is null ? "" : "?since=")}{since}"));
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop).ConfigureAwait(false);
        await ThrowIfRefused(response, stop).ConfigureAwait(false);
        using var stream = await response.Content.ReadAsStreamAsync(stop).ConfigureAwait(false);
        var parser = SseParser.Create(stream, (_, data) => JsonSerializer.Deserialize<Event>(data, Replies)!);
        await foreach (var item in parser.EnumerateAsync(stop).ConfigureAwait(false))
            yield return item.Data;
    }

    /// <inheritdoc />
    public Task<IReadOnlyList<Event>> GetHistoryFromAsync(DateTimeOffset from, CancellationToken stop = default) =>
        Get<IReadOnlyList<Event>>(
            $"v1/history?limit=10000&from={Escape(from.ToString("O", CultureInfo.InvariantCulture))}", stop);

    /// <inheritdoc />
    public Task<IReadOnlyDictionary<string, Group>> GetGroupsAsync(CancellationToken stop = default) =>
        Get<IReadOnlyDictionary<string, Group>>("v1/groups", stop);

    /// <inheritdoc />
    public Task<Committed> PutGroupAsync(
        string name, Group group, bool allowOffline = false, CancellationToken stop = default) =>
        Send(HttpMethod.Put, $"v1/groups/{Escape(name)}{(allowOffline ? "?allowOffline=true" : "")}", group, stop);

    /// <inheritdoc />
    public Task<Committed> RemoveGroupAsync(string name, CancellationToken stop = default) =>
        Send(HttpMethod.Delete, $"v1/groups/{Escape(name)}", stop);

    /// <inheritdoc />
    public Task<IReadOnlyDictionary<string, Affinity>> GetAffinityAsync(CancellationToken stop = default) =>
        Get<IReadOnlyDictionary<string, Affinity>>("v1/affinity", stop);

    /// <inheritdoc />
    public Task<Committed> PutAffinityAsync(string name, Affinity rule, CancellationToken stop = default) =>
        Send(HttpMethod.Put, $"v1/affinity/{Escape(name)}", rule, stop);

    /// <inheritdoc />
    public Task<Committed> RemoveAffinityAsync(string name, CancellationToken stop = default) =>
        Send(HttpMethod.Delete, $"v1/affinity/{Escape(name)}", stop);

    /// <inheritdoc />
    public Task<Committed> SetArmedAsync(Arming arming, CancellationToken stop = default) =>
        Send(HttpMethod.Put, "v1/armed", arming, stop);

    /// <inheritdoc />
    public Task<FenceTest> TestFencingAsync(FenceTestOrder order, CancellationToken stop = default) =>
        AskAsync<FenceTest>(HttpMethod.Post, "v1/fencing/test", order, stop);

    /// <inheritdoc />
    public Task<IReadOnlyList<TokenInfo>> GetTokensAsync(CancellationToken stop = default) =>
        Get<IReadOnlyList<TokenInfo>>("v1/tokens", stop);

    /// <inheritdoc />
    public Task<CreatedToken> CreateTokenAsync(NewToken token, CancellationToken stop = default) =>
        AskAsync<CreatedToken>(HttpMethod.Post, "v1/tokens", token, stop);

    /// <inheritdoc />
    public Task<Committed> RevokeTokenAsync(string name, CancellationToken stop = default) =>
        Send(HttpMethod.Delete, $"v1/tokens/{Escape(name)}", stop);

    /// <inheritdoc />
    public Task<CertificateList> GetCertificatesAsync(CancellationToken stop = default) =>
        Get<CertificateList>("v1/certificates", stop);

    /// <inheritdoc />
    public Task<Committed> RevokeCertificateAsync(NewRevocation revocation, CancellationToken stop = default) =>
        Send(HttpMethod.Post, "v1/certificates/revoke", revocation, stop);

    /// <summary>Calls any other operation listed in <c>/v1/openapi.json</c>.</summary>
    /// <typeparam name="T">The response type.</typeparam>
    /// <param name="method">The method.</param>
    /// <param name="path">The path: <c>v1/fencing/test</c>.</param>
    /// <param name="body">The request body; null for none.</param>
    /// <param name="stop">Cancels the wait.</param>
    /// <exception cref="AkkaHaException">The request was refused.</exception>
    public async Task<T> AskAsync<T>(HttpMethod method, string path, object? body, CancellationToken stop = default)
    {
        using var request = new HttpRequestMessage(method, path);
        if (body is not null)
            request.Content = JsonContent.Create(body, ApiJson.Options.GetTypeInfo(body.GetType()));
        using var response = await http.SendAsync(request, stop).ConfigureAwait(false);
        await ThrowIfRefused(response, stop).ConfigureAwait(false);
        return (await response.Content.ReadFromJsonAsync<T>(Replies, stop).ConfigureAwait(false))!;
    }

    /// <inheritdoc />
    public void Dispose() => http.Dispose();

    private static HttpClient Https(
        Uri node, X509Certificate2? authority, X509Certificate2? certificate) => new(new SocketsHttpHandler
        {
            SslOptions = new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = authority is null ? null : new X509ChainPolicy
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    CustomTrustStore = { authority },
                    RevocationMode = X509RevocationMode.NoCheck,
                    DisableCertificateDownloads = true,
                },
                ClientCertificates = certificate is null ? null : [certificate],
                // The node sends no list of accepted CAs, so the certificate must be selected explicitly.
                LocalCertificateSelectionCallback = certificate is null ? null : (_, _, _, _, _) => certificate,
            },
        })
        {
            BaseAddress = node,
        };

    private static string Escape(string text) => Uri.EscapeDataString(text);

    private static async Task ThrowIfRefused(HttpResponseMessage response, CancellationToken stop)
    {
        if (response.IsSuccessStatusCode)
            return;
        var text = await response.Content.ReadAsStringAsync(stop).ConfigureAwait(false);
        throw new AkkaHaException(response.StatusCode, response.Content.Headers.ContentType?.MediaType == "application/json"
            ? JsonSerializer.Deserialize<Refusal>(text, Replies)!.Reason
            : text);
    }

    private Task<T> Get<T>(string path, CancellationToken stop) => AskAsync<T>(HttpMethod.Get, path, null, stop);

    private Task<Committed> Send(HttpMethod method, string path, CancellationToken stop) => Send(method, path, null, stop);

    private Task<Committed> Send(HttpMethod method, string path, object? body, CancellationToken stop) =>
        AskAsync<Committed>(method, path, body, stop);
}
