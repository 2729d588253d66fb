namespace AkkaHa.Client;

/// <summary>An API token, without its secret.</summary>
/// <param name="Name">Events name it as <c>token:NAME</c>.</param>
/// <param name="Role"><c>viewer</c>, <c>operator</c> or <c>admin</c>.</param>
/// <param name="State"><c>valid</c>, <c>expired</c> or <c>revoked</c>.</param>
/// <param name="CreatedAt">When it was created.</param>
/// <param name="CreatedBy">Who created it.</param>
/// <param name="Expires">When it ends.</param>
public sealed record TokenInfo(
    string Name, string Role, string State, DateTimeOffset CreatedAt, string CreatedBy, DateTimeOffset Expires);

/// <summary>A request for an API token.</summary>
/// <param name="Name">A name that no valid token has.</param>
/// <param name="Role"><c>viewer</c>, <c>operator</c> or <c>admin</c>.</param>
/// <param name="Seconds">How long it lasts; at most 3650 days.</param>
public sealed record NewToken(string Name, string Role, int Seconds);

/// <summary>A new API token.</summary>
/// <param name="Token">Its secret, which cannot be retrieved again.</param>
/// <param name="Index">The log index of its creation.</param>
public sealed record CreatedToken(string Token, long Index)
{
    /// <summary>Omits the secret, so that it does not end up in a log.</summary>
    public override string ToString() => FormattableString.Invariant($"{nameof(CreatedToken)} {{ Index = {Index} }}");
}

/// <summary>The certificates that the cluster knows. It keeps no list of those of operators.</summary>
/// <param name="Nodes">The certificate that each node last reported.</param>
/// <param name="Revoked">The revocations.</param>
public sealed record CertificateList(
    IReadOnlyList<NodeCertificateInfo> Nodes, IReadOnlyList<RevokedCertificate> Revoked);

/// <summary>A node's certificate.</summary>
/// <param name="Node">The node.</param>
/// <param name="Name">The certificate's common name.</param>
/// <param name="Serial">Its serial number, in hexadecimal.</param>
/// <param name="Expires">When it ends.</param>
/// <param name="Revoked">Whether it is revoked.</param>
/// <param name="HasAuthorityKey">Whether this node can renew certificates.</param>
public sealed record NodeCertificateInfo(
    string Node, string Name, string Serial, DateTimeOffset Expires, bool Revoked, bool HasAuthorityKey);

/// <summary>A revocation.</summary>
/// <param name="Name">The holder's common name.</param>
/// <param name="Serial">The one certificate; null for all that were issued to the name until then.</param>
/// <param name="At">The time of the revocation.</param>
public sealed record RevokedCertificate(string Name, string? Serial, DateTimeOffset At);

/// <summary>A request to revoke certificates. It is refused if that would cost quorum.</summary>
/// <param name="Name">A node, or the common name of an operator's certificate.</param>
/// <param name="Serial">Revokes only this certificate; null for all that were issued to the name so far.</param>
/// <param name="Force">Also if that cuts off a node that runs guests.</param>
public sealed record NewRevocation(string Name, string? Serial = null, bool Force = false);
