using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Health;

/// <summary>The verdict of one health check.</summary>
internal enum CheckVerdict
{
    /// <summary>The guest responded correctly.</summary>
    Passed,

    /// <summary>The guest did not respond, or responded with an error.</summary>
    Failed,

    /// <summary>The check could not run, through no fault of the guest. Its health is unknown.</summary>
    Impossible,

    /// <summary>The check could not run for a possibly transient reason: the network, DNS or the hypervisor.</summary>
    Postponed,
}

/// <summary>The result of a check.</summary>
/// <param name="Verdict">The verdict.</param>
/// <param name="Detail">An explanation.</param>
internal sealed record CheckOutcome(CheckVerdict Verdict, string Detail)
{
    /// <summary>Whether there was no response at all. A refused connection is a response.</summary>
    public bool IsSilent { get; init; }
}

/// <summary>Runs the health checks of this node's guests.</summary>
internal interface IGuestChecker
{
    /// <summary>Runs a check once. External failures are never thrown.</summary>
    Task<CheckOutcome> CheckAsync(ResourceId id, HealthCheck check, CancellationToken cancellationToken = default);
}

/// <inheritdoc cref="IGuestChecker" />
/// <param name="control">Reaches guest agents; null if the hypervisor cannot.</param>
/// <param name="commands">
/// The commands that checks may name, so that a guest's definition alone cannot run arbitrary code on a node. Each gets
/// the guest's id as its last argument.
/// </param>
/// <param name="tools">Runs them.</param>
/// <param name="time">The clock.</param>
internal sealed class GuestChecker(
    IGuestControl? control, IReadOnlyDictionary<string, IReadOnlyList<string>> commands, IToolRunner tools,
    TimeProvider time) : IGuestChecker, IDisposable
{
    private const int FirstBadStatus = 400;

    private readonly NetworkChecks _network = new(time);

    // Each check must test the guest afresh, so connections are not reused. A redirect's target is irrelevant.
    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            PooledConnectionLifetime = TimeSpan.Zero,
            SslOptions = { CertificateChainPolicy = OfflineChain.Policy() },
        })
    {
        Timeout = System.Threading.Timeout.InfiniteTimeSpan,
    };

    /// <inheritdoc />
    public Task<CheckOutcome> CheckAsync(
        ResourceId id, HealthCheck check, CancellationToken cancellationToken = default) => check.Kind switch
        {
            HealthKind.GuestAgent => AgentAsync(id, check, cancellationToken),
            HealthKind.Tcp => NetworkCheckAsync(
                id, check, check.Target[..check.Target.LastIndexOf(':')].Trim('[', ']'),
                stop => ConnectAsync(check.Target, stop), cancellationToken),
            HealthKind.Http => NetworkCheckAsync(
                id, check, new Uri(check.Target).DnsSafeHost, stop => FetchAsync(check.Target, stop), cancellationToken),
            HealthKind.Command => RunAsync(id, check, cancellationToken),
            _ => Task.FromResult(
                new CheckOutcome(
                    CheckVerdict.Impossible, $"this node does not support health checks of type {check.Kind}")),
        };

    /// <summary>Releases its connections.</summary>
    public void Dispose() => _http.Dispose();

    private async Task<CheckOutcome> AgentAsync(ResourceId id, HealthCheck check, CancellationToken cancellationToken)
    {
        if (control is null)
            return new CheckOutcome(CheckVerdict.Impossible, "the hypervisor does not support guest agents");
        return await control.PingAgentAsync(id, check.Timeout, cancellationToken).ConfigureAwait(false) switch
        {
            AgentAnswer.Answers => new CheckOutcome(CheckVerdict.Passed, "its guest agent responds"),
            AgentAnswer.Silent => new CheckOutcome(
                CheckVerdict.Failed,
                FormattableString.Invariant(
                    $"its guest agent did not respond within {check.Timeout.TotalSeconds:0.#} s")),
            AgentAnswer.NotAsked => new CheckOutcome(
                CheckVerdict.Postponed, "its guest agent cannot be queried because the hypervisor is not responding"),
            _ => new CheckOutcome(
                CheckVerdict.Impossible,
                "it was started without a guest agent channel; the check takes effect at its next start"),
        };
    }

    /// <summary>
    /// Runs a network check. A failed name lookup says nothing about the guest: the name server may be down, and may be
    /// a guest itself.
    /// </summary>
    private async Task<CheckOutcome> NetworkCheckAsync(
        ResourceId id, HealthCheck check, string host, Func<CancellationToken, Task<CheckOutcome>> ask,
        CancellationToken cancellationToken)
    {
        if (!IPAddress.TryParse(host, out _))
        {
            var found = await WithinAsync(check, stop => LookUpAsync(host, stop), cancellationToken).ConfigureAwait(false);
            if (found.Verdict != CheckVerdict.Passed)
                return new CheckOutcome(CheckVerdict.Postponed, $"cannot resolve {host}: {found.Detail}");
        }

        var outcome = await WithinAsync(check, ask, cancellationToken).ConfigureAwait(false);
        return outcome.Verdict != CheckVerdict.Postponed && _network.IsOutage(id, check, !outcome.IsSilent)
            ? new CheckOutcome(
                CheckVerdict.Postponed,
                $"no guest on this node is reachable, so the node's network is suspected first: {outcome.Detail}")
            : outcome;
    }

    private static async Task<CheckOutcome> LookUpAsync(string host, CancellationToken cancellationToken)
    {
        await Dns.GetHostAddressesAsync(host, cancellationToken).ConfigureAwait(false);
        return new CheckOutcome(CheckVerdict.Passed, $"{host} has an address");
    }

    private async Task<CheckOutcome> WithinAsync(
        HealthCheck check, Func<CancellationToken, Task<CheckOutcome>> ask, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var asking = ask(ended.Token);
        if (!await asking.IsCompletedWithinAsync(check.Timeout, time, cancellationToken).ConfigureAwait(false))
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return new CheckOutcome(
                CheckVerdict.Failed,
                FormattableString.Invariant(
                    $"{check.Target} did not respond within {check.Timeout.TotalSeconds:0.#} s"))
            { IsSilent = true };
        }

        try
        {
            return await asking.ConfigureAwait(false);
        }
        catch (Exception e) when (SocketErrorOf(e) is SocketError.NetworkDown or SocketError.NetworkUnreachable)
        {
            return new CheckOutcome(
                CheckVerdict.Postponed, $"this node has no network path to {check.Target}: {e.Message}");
        }
        catch (HttpRequestException e) when (e.InnerException is AuthenticationException)
        {
            // A guest that answered the handshake is not hung, and a reset does not fix a certificate.
            return new CheckOutcome(
                CheckVerdict.Impossible,
                $"{check.Target} responds, but the TLS handshake failed: {e.GetBaseException().Message.TrimEnd('.')}. "
                + "Make the nodes trust its certificate, or use a tcp: or command: check");
        }
        catch (Exception e) when (e is SocketException or HttpRequestException or IOException && !FileShortage.IsCauseOf(e))
        {
            var isSilent = SocketErrorOf(e) is SocketError.HostUnreachable or SocketError.TimedOut;
            return new CheckOutcome(
                CheckVerdict.Failed, $"{check.Target} is not responding: {e.Message}")
            { IsSilent = isSilent };
        }
    }

    private static SocketError? SocketErrorOf(Exception e) =>
        (e as SocketException ?? e.InnerException as SocketException)?.SocketErrorCode;

    private static async Task<CheckOutcome> ConnectAsync(string target, CancellationToken cancellationToken)
    {
        var colon = target.LastIndexOf(':');
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var host = target[..colon].Trim('[', ']');
        var port = int.Parse(target.AsSpan(colon + 1), CultureInfo.InvariantCulture);
        await socket.ConnectAsync(host, port, cancellationToken).ConfigureAwait(false);
        return new CheckOutcome(CheckVerdict.Passed, $"{target} accepts connections");
    }

    private async Task<CheckOutcome> FetchAsync(string url, CancellationToken cancellationToken)
    {
        using var answer = await _http.GetAsync(new Uri(url), HttpCompletionOption.ResponseHeadersRead, cancellationToken)
            .ConfigureAwait(false);
        var status = (int)answer.StatusCode;
        return new CheckOutcome(
            status < FirstBadStatus ? CheckVerdict.Passed : CheckVerdict.Failed,
            FormattableString.Invariant($"{url} returned HTTP {status}"));
    }

    private async Task<CheckOutcome> RunAsync(ResourceId id, HealthCheck check, CancellationToken cancellationToken)
    {
        if (!commands.TryGetValue(check.Target, out var command))
            return new CheckOutcome(
                CheckVerdict.Impossible, $"{check.Target} is not defined in akkaha.health.commands on this node");
        try
        {
            var call = new ToolCommand(command[0], [.. command.Skip(1), id.ToString()], check.Timeout)
            {
                IsOutputLog = true,
            };
            var result = await tools.RunAsync(call, cancellationToken).ConfigureAwait(false);
            return result.Succeeded
                ? new CheckOutcome(CheckVerdict.Passed, $"{check.Target} succeeded")
                : new CheckOutcome(CheckVerdict.Failed, result.TimedOut
                    ? FormattableString.Invariant($"{check.Target} timed out after {check.Timeout.TotalSeconds:0.#} s")
                    : $"{check.Target} {result.Exit}: {result.LastWords}");
        }
        catch (ToolMissingException e)
        {
            return new CheckOutcome(CheckVerdict.Impossible, e.Message);
        }
    }
}
