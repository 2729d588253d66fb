using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Core.State.Credentials;

namespace AkkaHa.Devices.Linux.Security;

/// <summary>How far a node can rely on its copy of the revocations.</summary>
internal enum ListStanding
{
    /// <summary>No CRM has confirmed it since the daemon started.</summary>
    Unconfirmed,

    Current,

    /// <summary>The node has lost contact with the majority, which may have revoked something since.</summary>
    Lapsed,
}

/// <summary>A configured node: its names and addresses, and where it listens.</summary>
internal sealed record ListedNode(IReadOnlyCollection<string> Names, string Host, int Port);

/// <summary>
/// This node's copy of the revocations and tokens. It decides which certificates may connect, and closes the
/// connections of those that no longer may. It outlives the actor system.
/// </summary>
/// <remarks>Nodes are accepted while the copy is not current, because it is from them that it is learned.</remarks>
internal sealed class AccessList(string self, Func<IEnumerable<ListedNode>> nodes, TimeProvider time)
{
    /// <summary>With the 2 s between sweeps, it bounds how long a node that is cut off accepts an operator.</summary>
    public static readonly TimeSpan ConfirmationLasts = TimeSpan.FromSeconds(7);

    private const long Never = long.MinValue;

    private readonly ConcurrentDictionary<Connection, bool> _open = [];
    private readonly ConcurrentDictionary<ListedAddress, string> _presented = [];
    private volatile CredentialBook _book = CredentialBook.Empty;
    private long _confirmedAt = Never;

    public CredentialBook Book => _book;

    public ListStanding Standing => Interlocked.Read(ref _confirmedAt) switch
    {
        Never => ListStanding.Unconfirmed,
        var at => time.GetElapsedTime(at) < ConfirmationLasts ? ListStanding.Current : ListStanding.Lapsed,
    };

    public string NotCurrentReason =>
        $"{self} cannot tell which certificates and tokens are revoked until it reaches a quorum. "
        + $"Try again, use another node, or run the command on {self} itself";

    public long Timestamp() => time.GetTimestamp();

    /// <summary>Applies to new connections at once, and to open ones at the next <see cref="Sweep"/>.</summary>
    public void Take(CredentialBook book) => _book = book;

    /// <summary>Records that the copy was current at a <see cref="Timestamp"/>. One actor calls this.</summary>
    public void Confirm(long asOf) => Interlocked.Exchange(ref _confirmedAt, Math.Max(asOf, _confirmedAt));

    public bool NamesNode(X509Certificate2 certificate) =>
        nodes().SelectMany(node => node.Names).Any(name => CertificateNames.Names(certificate, name));

    /// <summary>
    /// Remembers what a configured node has presented as a server. A certificate need not name its node.
    /// </summary>
    public void NoteServer(string host, int port, X509Certificate2 certificate)
    {
        if (nodes().Any(node => node.Port == port && node.Host.Trim('[', ']') == host.Trim('[', ']')))
            _presented[new(host, port)] = Fingerprint(certificate);
    }

    /// <summary>Why the certificate may not connect to the cluster port or an export; null if it may.</summary>
    public string? Refusal(X509Certificate2 certificate) => Refusal(certificate, certificate.Facts());

    /// <summary>Calls <paramref name="close"/> once the certificate is refused, until the result is disposed.</summary>
    public IDisposable Watch(X509Certificate2 certificate, Action close)
    {
        var connection = new Connection(this, certificate, close);
        _open[connection] = true;
        // The book may have changed during the handshake.
        connection.CloseIfRefused();
        return connection;
    }

    public void Sweep()
    {
        foreach (var connection in _open.Keys)
            connection.CloseIfRefused();
    }

    private static string Fingerprint(X509Certificate2 certificate) =>
        certificate.GetCertHashString(HashAlgorithmName.SHA256);

    private string? Refusal(X509Certificate2 certificate, CertificateFacts facts) =>
        Book.RevocationOf(facts) is { } revocation
            ? $"The certificate '{certificate.Subject}' was revoked on {revocation.At:u}. "
                + "Issue a new one ('akkaha certificate issue')."
        : Standing == ListStanding.Current || IsOfNode(certificate, facts) ? null
        : $"{NotCurrentReason}.";

    private bool IsOfNode(X509Certificate2 certificate, CertificateFacts facts) =>
        NamesNode(certificate)
        || Book.Nodes.Values.Any(node => node.Current == facts)
        || _presented.Values.Contains(Fingerprint(certificate));

    private readonly record struct ListedAddress(string Host, int Port);

    private sealed class Connection(AccessList list, X509Certificate2 certificate, Action close) : IDisposable
    {
        private readonly CertificateFacts _facts = certificate.Facts();

        public void CloseIfRefused()
        {
            if (list.Refusal(certificate, _facts) is not null && list._open.TryRemove(this, out _))
                close();
        }

        public void Dispose() => list._open.TryRemove(this, out _);
    }
}
