using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>
/// Authenticates both ends of a connection. Each certificate must allow its use as client or server, chain to the
/// authority, and be valid now. The files are read for every connection, so certificates can be replaced while the node
/// runs.
/// </summary>
/// <remarks>
/// A cluster node's certificate is also accepted outside its validity period, with a warning. Otherwise the nodes would
/// lose contact and their leases, and kill all guests. Leases, denials and fencing do not depend on the date, so no
/// guest can run twice as a result. Expiry limits how long a stolen key is useful, so anyone else's expired certificate
/// is refused, such as an operator's, a removed node's, or one that its node has replaced.
/// </remarks>
internal sealed class MutualTls
{
    private const string NoCertificate = "The peer presented no certificate.";

    private readonly CertificateFiles _files;
    private readonly Action<string> _warn;
    private readonly IReadOnlyCollection<string> _nodes;
    private Identity _last;

    /// <summary>Reads the files once, so that errors are reported at once.</summary>
    /// <param name="files">The certificates.</param>
    /// <param name="nodes">
    /// Names and addresses of the cluster's nodes, whose certificates are accepted at any date.
    /// </param>
    /// <param name="warn">Called if the files become unusable, or a certificate is accepted despite its dates.</param>
    /// <exception cref="InvalidOperationException">A file cannot be used.</exception>
    public MutualTls(CertificateFiles files, IReadOnlyCollection<string> nodes, Action<string> warn)
    {
        _files = files;
        _nodes = nodes;
        _warn = warn;
        _last = Read();
    }

    /// <summary>The revocations; null for a program that knows none, such as an operator's.</summary>
    public AccessList? Access { get; init; }

    /// <summary>
    /// Calls <paramref name="close"/> if the peer's certificate is revoked before the result is disposed.
    /// </summary>
    public IDisposable? Watch(Stream stream, Action close) =>
        stream is SslStream { RemoteCertificate: X509Certificate2 peer } ? Access?.Watch(peer, close) : null;

    /// <summary>Authenticates as the client. With the port, a configured node is recognized as one.</summary>
    /// <exception cref="AuthenticationException">One side refuses the other.</exception>
    /// <exception cref="IOException">The connection ended.</exception>
    public Task<SslStream> ConnectAsync(Stream plain, string host, CancellationToken cancellation, int port = 0)
    {
        var identity = Current();
        return Authenticate(
            plain,
            (tls, validate) => tls.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = host,
                    ClientCertificateContext = identity.Own,
                    CertificateChainPolicy = identity.Content.Policy(),
                    RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
                    {
                        if (certificate is X509Certificate2 server)
                            Access?.NoteServer(host, port, server);
                        return validate(sender, certificate, chain, errors);
                    },
                },
                cancellation),
            cancellation);
    }

    /// <summary>Authenticates as the server.</summary>
    /// <exception cref="AuthenticationException">One side refuses the other.</exception>
    /// <exception cref="IOException">The connection ended.</exception>
    public Task<SslStream> AcceptAsync(Stream plain, CancellationToken cancellation)
    {
        var identity = Current();
        return Authenticate(
            plain,
            (tls, validate) => tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext = identity.Own,
                    ClientCertificateRequired = true,
                    CertificateChainPolicy = identity.Content.Policy(),
                    RemoteCertificateValidationCallback = validate,
                },
                cancellation),
            cancellation);
    }

    private async Task<SslStream> Authenticate(
        Stream plain, Func<SslStream, RemoteCertificateValidationCallback, Task> authenticate,
        CancellationToken cancellation)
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

    /// <summary>
    /// Completes the handshake, and returns why the peer is refused. Refused during the handshake, the peer would see
    /// only a closed connection.
    /// </summary>
    private async Task<string?> Refusal(SslStream tls, Func<SslStream, RemoteCertificateValidationCallback, Task> authenticate)
    {
        string? refusal = NoCertificate;
        try
        {
            await authenticate(tls, (_, certificate, chain, errors) =>
            {
                refusal = ReasonToRefuse(certificate, chain, errors)
                    ?? Access?.Refusal((X509Certificate2)certificate!);
                return true;
            }).ConfigureAwait(false);
            return refusal;
        }
        catch (AuthenticationException e)
        {
            throw new IOException(
                "The peer did not present a certificate. Is akkaha.tls set there? "
                + $"({e.GetBaseException().Message})",
                e);
        }
    }

    // Nodes may be reached at addresses that their certificates do not list, so any certificate from the authority
    // shows membership.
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
        var term = FormattableString.Invariant(
            $"The certificate '{shown.Subject}' is valid from {shown.NotBefore.ToUniversalTime():yyyy-MM-dd HH:mm} to {shown.NotAfter.ToUniversalTime():yyyy-MM-dd HH:mm} UTC only");
        var isOfNode = Access?.NamesNode(shown) ?? _nodes.Any(node => CertificateNames.Names(shown, node));
        if (!isOfNode || Access?.Book.IsReplaced(shown.Facts()) == true)
            return $"{term}. It is refused; issue a new one ('akkaha certificate issue').";
        _warn(
            $"{term}. It is still accepted to avoid an outage, because it belongs to a node of this cluster; "
            + "replace it now ('akkaha certificate renew').");
        return null;
    }

    // The files may be inconsistent for a moment while they are replaced.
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
