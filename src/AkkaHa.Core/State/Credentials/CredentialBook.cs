using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Credentials;

/// <summary>The revoked certificates, the API tokens, and the certificate that each node uses.</summary>
internal sealed record CredentialBook
{
    public static CredentialBook Empty { get; } = new();

    /// <summary>The log index of the last change; 0 if there was none.</summary>
    public long ChangedIndex { get; init; }

    public ImmutableSortedDictionary<NodeName, NodeCertificate> Nodes { get; init; } =
        ImmutableSortedDictionary<NodeName, NodeCertificate>.Empty;

    public ImmutableList<Revocation> Revocations { get; init; } = [];

    /// <summary>Includes those that have recently expired or were revoked.</summary>
    public ImmutableList<ApiToken> Tokens { get; init; } = [];

    public Revocation? RevocationOf(CertificateFacts certificate) => Revocations.Find(r => r.Covers(certificate));

    /// <summary>Whether a node has used this certificate, and now uses another.</summary>
    public bool IsReplaced(CertificateFacts certificate) =>
        Nodes.Values.Any(node => node.Replaced.Contains(certificate.Serial))
        && !Nodes.Values.Any(node => node.Current.Serial == certificate.Serial);

    /// <summary>The nodes whose current certificate one of these revocations covers.</summary>
    public ImmutableSortedSet<NodeName> NodesCoveredBy(IReadOnlyCollection<Revocation> revocations) =>
        [.. Nodes.Where(node => revocations.Any(r => r.Covers(node.Value.Current))).Select(node => node.Key)];

    /// <summary>What an earlier book refused and this one accepts, as after the restore of an older backup.</summary>
    public IEnumerable<string> RevocationsLostSince(CredentialBook earlier) =>
    [
        .. from old in earlier.Revocations
           where !Revocations.Exists(now => now.HasSubjectOf(old) && now.At >= old.At)
           select old.Describe(),
        .. from old in earlier.Tokens
           where old.RevokedAt is not null && Tokens.Exists(now => now.Hash == old.Hash && now.RevokedAt is null)
           select $"the token {old.Name}",
    ];

    public CredentialBook With(IEnumerable<Revocation> revocations) => this with
    {
        Revocations = revocations.Aggregate(Revocations, (all, added) =>
            all.Exists(old => old.HasSubjectOf(added) && old.At >= added.At)
                ? all
                : all.RemoveAll(old => old.HasSubjectOf(added)).Add(added)),
    };
}
