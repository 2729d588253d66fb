using System.Security.Cryptography.X509Certificates;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Credentials;

/// <summary>
/// Renews the certificates of nodes where the authority's key is, in a daemon or in the CLI. Each node creates its key
/// itself, and gets a certificate with the names of its old one.
/// </summary>
/// <param name="authority">The issuer.</param>
/// <param name="book">The current revocations.</param>
/// <param name="ask">Sends a request to a gateway, and returns its reply or refusal.</param>
internal sealed class CertificateRenewal(
    CertificateAuthority authority, Func<CredentialBook> book, Func<IHostRequest, Task<object>> ask)
{
    public static readonly TimeSpan MinLifetime = TimeSpan.FromMinutes(1);
    public static readonly TimeSpan MaxLifetime = TimeSpan.FromDays(36_500);

    /// <summary>Null for that of each old certificate.</summary>
    public TimeSpan? Lifetime { get; init; }

    /// <summary>The current time, to renew only what is due; null to renew in any case.</summary>
    public DateTimeOffset? IfDueAt { get; init; }

    /// <summary>Whether the old certificates come from another authority, which is being replaced.</summary>
    public bool ChangesIssuer { get; init; }

    public string By { get; init; } = "";

    public async Task<RenewalReport> RunAsync(IEnumerable<NodeName> nodes)
    {
        // All nodes are asked, for their clocks. A node that renews only itself would agree with its own.
        var holders = nodes.Distinct().ToList();
        var requests = holders.Union(book().Nodes.Keys).ToDictionary(node => node, PrepareAsync);
        await ((Task)Task.WhenAll(requests.Values)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dictionary<NodeName, TimeSpan?> ahead = [];
        foreach (var (node, request) in requests.Where(request => request.Value.IsCompletedSuccessfully))
        {
            if (await request.ConfigureAwait(false) is SigningRequest answer)
                ahead[node] = answer.Clock - authority.Now;
        }

        var refusal = ClockAgreement.Refusal(ahead, requests.Count);
        var renewals = holders.Select(node => RenewAsync(node, requests[node], refusal));
        return new([.. await Task.WhenAll(renewals).ConfigureAwait(false)]);
    }

    // The outcome of a request is unknown only if its node has not answered.
    private static NodeRenewal Failure(NodeName node, object reply) => reply is CommandRefused refused
        ? new(node, refused.MayBeCommitted ? RenewalOutcome.Unreachable : RenewalOutcome.Failed, refused.Reason)
        : new(node, RenewalOutcome.Failed, $"{node} sent {reply.GetType().Name}, which this version does not support.");

    private async Task<object> PrepareAsync(NodeName node) => await ask(new PrepareRenewal(node)).ConfigureAwait(false);

    private async Task<NodeRenewal> RenewAsync(NodeName node, Task<object> prepared, string? clockRefusal)
    {
        try
        {
            var reply = await prepared.ConfigureAwait(false);
            if (reply is not SigningRequest request)
                return Failure(node, reply);
            using var old = X509CertificateLoader.LoadCertificate(request.Current.AsSpan());
            if (Obstacle(node, old) is { } obstacle)
                return obstacle;
            if (clockRefusal is not null)
                return new(node, RenewalOutcome.Failed, $"{node}: {clockRefusal}");
            // Rounded up, because a certificate's end is cut to whole seconds.
            var same = TimeSpan.FromSeconds(Math.Ceiling(old.Facts().Lifetime.TotalSeconds));
            var lifetime = Lifetime ?? (same > MinLifetime ? same : MinLifetime);
            var issued = authority.Renew(old, [.. request.Request], lifetime);
            reply = await ask(new InstallCertificate(node, [.. issued]) { By = By }).ConfigureAwait(false);
            return reply is RenewalReport { Nodes: [var result] } ? result : Failure(node, reply);
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            return new(node, RenewalOutcome.Unreachable, $"{node} does not answer.");
        }
        // No failure may end the renewal of the other nodes, or the daemon's later attempts.
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return new(node, RenewalOutcome.Failed, $"{node}: {e.Message}");
        }
    }

    private NodeRenewal? Obstacle(NodeName node, X509Certificate2 old)
    {
        var facts = old.Facts();
        if (!ChangesIssuer && !authority.HasIssued(old))
            return new(node, RenewalOutcome.LeftAlone, $"{node}: left alone; its issuer is another ({old.Issuer}).");
        // Otherwise a node could obtain a key for anyone whose certificate it has seen.
        if (!CertificateNames.Names(old, node.Value) || book().RevocationOf(facts) is not null)
        {
            return new(node, RenewalOutcome.Failed,
                $"{node}: its certificate '{old.Subject}' is revoked, or does not name it. "
                + "Replace it with one from 'akkaha certificate issue'.");
        }

        // The end of the authority has a warning of its own.
        return IfDueAt is { } now && (!facts.IsDueForRenewal(now) || facts.Expires >= authority.Expires())
            ? new(node, RenewalOutcome.LeftAlone, $"{node}: not due.")
            : null;
    }
}
