using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Security;

/// <summary>
/// Lets both ends of a connection know each other by their certificates: each must be meant for its side, chain to the authority, and be valid now.
/// The files are read for every connection, so that certificates can be replaced while the node runs.
/// </summary>
/// <remarks>
/// A date alone costs no guest: the certificate of a node of this cluster is believed outside of its time, too, and everybody is told. Refused, its nodes would lose
/// each other and their leases, and end all guests. Nothing that keeps a guest from running twice rests on the date: not leases, denials or fences. A date limits for
/// how long a stolen key is of use; so whoever is no node of this cluster, such as an operator or a node that was taken out of it, is refused from that day on.
/// </remarks>
internal sealed class MutualTls
{
    private const string NoCertificate = "The peer presented no certificate.";

    private readonly CertificateFiles _files;
    private readonly Action<string> _warn;
    private readonly IReadOnlyCollection<string> _nodes;
    private Identity _last;

    /// <summary>Reads the files once, so that wrong ones are told at once.</summary>
    /// <param name="files">The certificates.</param>
    /// <param name="nodes">Names and addresses of the cluster's nodes, whose certificates are believed outside of their time.</param>
    /// <param name="warn">Told when files can no longer be used, and when somebody is believed outside of the certificate's time.</param>
    /// <exception cref="InvalidOperationException">A file cannot be used.</exception>
    public MutualTls(CertificateFiles files, IReadOnlyCollection<string> nodes, Action<string> warn)
    {
        _files = files;
        _nodes = nodes;
        _warn = warn;
        _last = Read();
    }

    /// <summary>Authenticates as the side that dialled.</summary>
    /// <exception cref="AuthenticationException">One side refuses the other.</exception>
    /// <exception cref="IOException">The connection ended.</exception>
    public Task<SslStream> ConnectAsync(Stream plain, string host, CancellationToken cancellation)
    {
        var identity = Current();
        return Authenticate(
            plain,
            (tls, judge) => tls.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = host,
                    ClientCertificateContext = identity.Own,
                    CertificateChainPolicy = identity.Content.Policy(),
                    RemoteCertificateValidationCallback = judge,
                },
                cancellation),
            cancellation);
    }

    /// <summary>Authenticates as the side that was dialled.</summary>
    /// <exception cref="AuthenticationException">One side refuses the other.</exception>
    /// <exception cref="IOException">The connection ended.</exception>
    public Task<SslStream> AcceptAsync(Stream plain, CancellationToken cancellation)
    {
        var identity = Current();
        return Authenticate(
            plain,
            (tls, judge) => tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = identity.Own,
                    ClientCertificateRequired = true,
                    CertificateChainPolicy = identity.Content.Policy(),
                    RemoteCertificateValidationCallback = judge,
                },
                cancellation),
            cancellation);
    }

    private async Task<SslStream> Authenticate(Stream plain, Func<SslStream, RemoteCertificateValidationCallback, Task> authenticate, CancellationToken cancellation)
    {
        var tls = new SslStream(plain);
        try
        {
            if (await Refusal(tls, authenticate).ConfigureAwait(false) is not { } refusal)
                return tls;
            await RefusalNote.SendAsync(tls, refusal, cancellation).ConfigureAwait(false);
            throw new AuthenticationException(refusal);
        }
        catch
        {
            await tls.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Why the other side is refused, once both have introduced themselves. Refused before, it would see a connection that ends, and never why.</summary>
    private async Task<string?> Refusal(SslStream tls, Func<SslStream, RemoteCertificateValidationCallback, Task> authenticate)
    {
        string? refusal = NoCertificate;
        try
        {
            await authenticate(tls, (_, certificate, chain, errors) =>
            {
                refusal = ReasonToRefuse(certificate, chain, errors);
                return true;
            }).ConfigureAwait(false);
            return refusal;
        }
        catch (AuthenticationException e)
        {
            throw new IOException(
                "The peer did not present a certificate. Is akkaha.tls set there? "
                + $"({(e.InnerException ?? e).Message})",
                e);
        }
    }

    // Nodes may be reached by addresses that their certificates do not name: who holds one of the authority belongs to the cluster.
    private string? ReasonToRefuse(X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is X509Certificate2 limited && CertificateNames.RoleOf(limited) is { } role)
            return $"The certificate '{limited.Subject}' is limited to the role {role}: it is valid for the API, "
                + "but not for the cluster port, which grants full access.";
        if ((errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) == SslPolicyErrors.None)
            return null;
        if (certificate is not X509Certificate2 shown)
            return NoCertificate;
        var faults = chain?.ChainStatus ?? [];
        if (faults.Length == 0 || faults.Any(fault => fault.Status != X509ChainStatusFlags.NotTimeValid))
            return $"The certificate '{shown.Subject}' is refused: {CertificateContent.Text(faults)}.";
        var term = FormattableString.Invariant($"The certificate '{shown.Subject}' is valid from {shown.NotBefore.ToUniversalTime():yyyy-MM-dd HH:mm} to {shown.NotAfter.ToUniversalTime():yyyy-MM-dd HH:mm} UTC only");
        if (!_nodes.Any(node => CertificateNames.Names(shown, node)))
            return $"{term}. It is refused; issue a new one ('akkaha certificate issue').";
        _warn(
            $"{term}. It is still accepted to avoid an outage, because it belongs to a node of this cluster; "
            + "replace it now ('akkaha certificate issue').");
        return null;
    }

    // Files that are just being replaced may not fit together for a moment.
    private Identity Current()
    {
        try
        {
            return _last = Read();
        }
        catch (InvalidOperationException e)
        {
            _warn($"{e.Message} The previously loaded certificates remain in use.");
            return _last;
        }
    }

    private Identity Read()
    {
        var content = _files.Read();
        return new Identity(SslStreamCertificateContext.Create(content.Own, content.Others, offline: true), content);
    }

    private sealed record Identity(SslStreamCertificateContext Own, CertificateContent Content);
}
