using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Credentials;

/// <summary>A change of the <see cref="CredentialBook"/>.</summary>
internal abstract record CredentialCommand : LogCommand
{
    public Applied Apply(ClusterState state, LogEntry entry) => Refusal(state) is { } refusal
        ? new Applied(state, refusal)
        : state with { Credentials = Change(state.Credentials) with { ChangedIndex = entry.Index } };

    /// <summary>Why the operator's input is invalid. Not checked on replay, where limits may differ.</summary>
    public virtual string? InputError() => null;

    public virtual string? Refusal(ClusterState state) => null;

    protected abstract CredentialBook Change(CredentialBook book);
}

/// <summary>Records the certificate that a node uses.</summary>
internal sealed record RecordCertificate(NodeName Node, CertificateFacts Certificate, bool HasAuthorityKey)
    : CredentialCommand
{
    private const int MaxReplaced = 100;

    public override string Describe() => $"{Node} uses the certificate {Certificate.Serial}";

    public override string? Refusal(ClusterState state) =>
        state.Roster.Removed.Contains(Node) ? $"{Node} is removed."
        : state.Credentials.Nodes.GetValueOrDefault(Node) is { } known
            && (known.Current, known.HasAuthorityKey) == (Certificate, HasAuthorityKey) ? "That is recorded already."
        : null;

    protected override CredentialBook Change(CredentialBook book)
    {
        var earlier = book.Nodes.GetValueOrDefault(Node) is { } old ? old.Replaced.Add(old.Current.Serial) : [];
        var replaced = earlier.Where(serial => serial != Certificate.Serial).TakeLast(MaxReplaced);
        return book with
        {
            Nodes = book.Nodes.SetItem(Node, new(Certificate, HasAuthorityKey) { Replaced = [.. replaced] }),
        };
    }
}

/// <summary>Revokes the certificates of a name, or the one with a serial number.</summary>
internal sealed record RevokeCertificate(string Name, string Serial) : CredentialCommand
{
    private const int MaxRevocations = 10_000;
    private const int MaxLength = 255;

    /// <summary>The CRM's time.</summary>
    public DateTimeOffset At { get; init; }

    /// <summary>Whether it may cut off a node that runs guests.</summary>
    public bool IsForced { get; init; }

    public override string Describe() => $"revoke {new Revocation(Name, Serial, At).Describe()}";

    public override string? InputError() =>
        Name.Length is 0 or > MaxLength || Name != Name.Trim() || Name.Any(char.IsControl)
            ? "Invalid name: expected the common name of a certificate, such as that of a node or a person."
        : Serial.Length > MaxLength || !Serial.All(char.IsAsciiHexDigitUpper)
            ? $"Invalid serial number '{Serial}': expected hexadecimal digits."
        : null;

    /// <summary>
    /// A node's certificate may bear another name than the node, or come from an issuer whose clock is ahead, so it is
    /// also revoked by its own name and serial number.
    /// </summary>
    public ImmutableList<Revocation> Revocations(CredentialBook book)
    {
        var given = new Revocation(Name, Serial, At);
        return
        [
            given,
            .. from node in book.Nodes
               let used = node.Value.Current
               where Serial.Length == 0 && (given.IsFor(node.Key.Value) || given.IsFor(used.Name))
               where !given.Covers(used)
               from serial in new[] { "", used.Serial }
               select new Revocation(used.Name, serial, At),
        ];
    }

    public override string? Refusal(ClusterState state) => state.Credentials.Revocations.Count >= MaxRevocations
        ? "Too many certificates are revoked. Replace the authority instead (certificates.md)."
        : null;

    protected override CredentialBook Change(CredentialBook book) => book.With(Revocations(book));
}

/// <summary>Revokes the certificates of a removed node, except any that another node uses too.</summary>
internal sealed record RetireCertificate(NodeName Node, DateTimeOffset At) : CredentialCommand
{
    public override string Describe() => $"revoke the certificates of the removed node {Node}";

    /// <summary>Whether there is anything left to do. A cluster without TLS has recorded no certificate.</summary>
    public bool IsDue(CredentialBook book) => book.Nodes.ContainsKey(Node)
        || (!book.Nodes.IsEmpty && !book.Revocations.Exists(r => r.IsFor(Node.Value) && r.Serial.Length == 0)
            && Revocations(book).Any());

    public override string? Refusal(ClusterState state) =>
        state.Roster.Removed.Contains(Node) && IsDue(state.Credentials)
            ? null
            : $"{Node} has no certificate to revoke.";

    protected override CredentialBook Change(CredentialBook book) =>
        book.With(Revocations(book)) with { Nodes = book.Nodes.Remove(Node) };

    private IEnumerable<Revocation> Revocations(CredentialBook book) =>
        new RevokeCertificate(Node.Value, "") { At = At }.Revocations(book)
            .Where(revocation => book.NodesCoveredBy([revocation]).Remove(Node).IsEmpty);
}
