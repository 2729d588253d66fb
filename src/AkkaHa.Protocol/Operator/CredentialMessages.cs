using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Credentials;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks for the certificates of the nodes, the revocations and the tokens.</summary>
internal sealed record CredentialsQuery : IOperatorRequest<CredentialsReply>;

/// <summary>The committed book without the tokens' hashes, and the CRM's time.</summary>
internal sealed record CredentialsReply(CredentialBook Book, DateTimeOffset Now);

/// <summary>A node asks the CRM whether its copy of the book is current, and reports its certificate.</summary>
/// <param name="KnownIndex">The <see cref="CredentialBook.ChangedIndex"/> of its copy; null for none.</param>
/// <param name="AskedAt">A timestamp of the node, which the answer repeats.</param>
/// <param name="Own">Null while the node cannot read its certificate.</param>
internal sealed record CredentialPoll(long? KnownIndex, long AskedAt, RecordCertificate? Own);

/// <summary>The answer to a <see cref="CredentialPoll"/>. The CRM also sends it unasked after each change.</summary>
/// <param name="Generation">The generation of the votes.</param>
/// <param name="Index">The committed log index.</param>
/// <param name="Book">Null if the node has it.</param>
/// <param name="AskedAt">That of the poll; null if there was none.</param>
internal sealed record CredentialUpdate(long Generation, long Index, CredentialBook? Book, long? AskedAt);

/// <summary>Has a node create a new key. The key stays on that node.</summary>
internal sealed record PrepareRenewal(NodeName Node) : IHostRequest, IOperatorRequest<SigningRequest>;

/// <summary>A node's current certificate, and the PKCS#10 request for its new key, both as DER.</summary>
internal sealed record SigningRequest(ImmutableArray<byte> Current, ImmutableArray<byte> Request)
{
    /// <summary>The node's clock; null from 0.5.0.</summary>
    public DateTimeOffset? Clock { get; init; }
}

/// <summary>Gives a node the certificate (DER) for a key that it has prepared.</summary>
internal sealed record InstallCertificate(NodeName Node, ImmutableArray<byte> Certificate)
    : IHostRequest, IOperatorRequest<RenewalReport>, IAttributedRequest
{
    public string By { get; init; } = "";

    object IAttributedRequest.AttributedTo(string author) => this with { By = author };
}

/// <summary>Has the node with the authority's key renew the certificates of nodes.</summary>
/// <param name="Node">The node with the key.</param>
/// <param name="Holders">The nodes that get new certificates.</param>
/// <param name="Lifetime">Null for that of each old certificate.</param>
internal sealed record RenewCertificates(NodeName Node, ImmutableList<NodeName> Holders, TimeSpan? Lifetime)
    : IHostRequest, IOperatorRequest<RenewalReport>, IAttributedRequest
{
    public string By { get; init; } = "";

    TimeSpan IOperatorRequest.Timeout => TimeSpan.FromSeconds(40);

    object IAttributedRequest.AttributedTo(string author) => this with { By = author };
}

/// <summary>A step of replacing the authority: first all nodes trust the new one too, and in the end only that.</summary>
/// <param name="Node">The node.</param>
/// <param name="Root">The new authority's certificate (PEM).</param>
/// <param name="IsSole">Whether the node stops trusting all others, and gives up their keys.</param>
internal sealed record TrustAuthority(NodeName Node, string Root, bool IsSole)
    : IHostRequest, IOperatorRequest<AuthorityTrusted>, IAttributedRequest
{
    /// <summary>With <see cref="IsSole"/>: the key (PEM) for the node to keep; empty for none.</summary>
    public ImmutableArray<byte> Key { get; init; } = [];

    public string By { get; init; } = "";

    object IAttributedRequest.AttributedTo(string author) => this with { By = author };
}

/// <param name="Dropped">The authorities that the node no longer trusts.</param>
internal sealed record AuthorityTrusted(ImmutableList<string> Dropped);

internal enum RenewalOutcome
{
    Renewed,
    LeftAlone,
    Unreachable,
    Failed,
}

/// <summary>What became of one node's certificate, with a sentence that names the node.</summary>
internal sealed record NodeRenewal(NodeName Node, RenewalOutcome Outcome, string Text);

internal sealed record RenewalReport(ImmutableList<NodeRenewal> Nodes);
