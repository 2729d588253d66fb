using AkkaHa.Client;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Answers;

/// <summary>Tokens and certificates in the API's format.</summary>
internal static class CredentialAnswers
{
    public static IReadOnlyList<TokenInfo> Tokens(CredentialsReply reply) =>
    [
        .. from token in reply.Book.Tokens.OrderBy(token => token.Name, StringComparer.Ordinal)
           let state = token.RevokedAt is not null ? "revoked" : token.IsValid(reply.Now) ? "valid" : "expired"
           select new TokenInfo(token.Name, token.Role, state, token.CreatedAt, token.CreatedBy, token.Expires),
    ];

    public static CertificateList Certificates(CredentialsReply reply) => new(
        [
            .. from node in reply.Book.Nodes
               let used = node.Value.Current
               select new NodeCertificateInfo(
                   node.Key.Value, used.Name, used.Serial, used.Expires, reply.Book.RevocationOf(used) is not null,
                   node.Value.HasAuthorityKey),
        ],
        [.. reply.Book.Revocations.Select(
            r => new RevokedCertificate(r.Name, r.Serial is "" ? null : r.Serial, r.At))]);

    public static RevokeCertificate ToCommand(NewRevocation revocation)
    {
        var serial = CertificateFacts.NormalizeSerial(revocation.Serial ?? "");
        // An empty serial number, as from an unset variable, must not revoke all certificates of the name.
        if (revocation.Serial is not null && serial.Length == 0)
            throw new FormatException("The serial number is empty. Leave it out to revoke all of the name.");
        return new(revocation.Name, serial) { IsForced = revocation.Force };
    }
}
