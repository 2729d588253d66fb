using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;
using Google.Protobuf;

namespace AkkaHa.Protocol.Wire.Operator;

/// <summary>The messages about credentials, and the requests for one node's daemon.</summary>
internal static class CredentialCodecs
{
    public static IReadOnlyList<Codec> All { get; } =
    [
        Codec.Of<CredentialPoll, CredentialPollPb>(
            "credentials.poll",
            Write,
            CredentialPollPb.Parser,
            w => new(
                w.HasKnownIndex ? w.KnownIndex : null,
                w.AskedAt,
                w.Own is null ? null : CredentialMapping.ReadRecord(w.Own))),
        Codec.Of<CredentialUpdate, CredentialUpdatePb>(
            "credentials.update",
            Write,
            CredentialUpdatePb.Parser,
            w => new(
                w.Generation,
                w.Index,
                w.Book is null ? null : CredentialMapping.Read(w.Book),
                w.HasAskedAt ? w.AskedAt : null)),
        Codec.Of<CredentialsQuery, CredentialsQueryPb>(
            "op.credentials?", _ => new(), CredentialsQueryPb.Parser, _ => new()),
        Codec.Of<CredentialsReply, CredentialsReplyPb>(
            "op.credentials",
            m => new() { Book = CredentialMapping.Write(m.Book), NowTicks = m.Now.UtcTicks },
            CredentialsReplyPb.Parser,
            w => new(CredentialMapping.Read(w.Book), TimeMapping.Time(w.NowTicks))),
        Codec.Of<PrepareRenewal, PrepareRenewalPb>(
            "op.signing-request?",
            m => new() { Node = m.Node.Value },
            PrepareRenewalPb.Parser,
            w => new(ModelMapping.Node(w.Node))),
        Codec.Of<SigningRequest, SigningRequestPb>(
            "op.signing-request",
            m => new() { Current = Bytes(m.Current), Request = Bytes(m.Request), ClockTicks = m.Clock?.UtcTicks ?? 0 },
            SigningRequestPb.Parser,
            w => new([.. w.Current.Span], [.. w.Request.Span])
            {
                Clock = TimeMapping.Time(w.ClockTicks != 0, w.ClockTicks),
            }),
        Codec.Of<InstallCertificate, InstallCertificatePb>(
            "op.install-certificate",
            m => new() { Node = m.Node.Value, Certificate = Bytes(m.Certificate), By = m.By },
            InstallCertificatePb.Parser,
            w => new(ModelMapping.Node(w.Node), [.. w.Certificate.Span]) { By = w.By }),
        Codec.Of<RenewCertificates, RenewCertificatesPb>(
            "op.renew",
            Write,
            RenewCertificatesPb.Parser,
            w => new(
                ModelMapping.Node(w.Node),
                [.. w.Holders.Select(ModelMapping.Node)],
                TimeMapping.Duration(w.HasLifetimeTicks, w.LifetimeTicks))
            { By = w.By }),
        Codec.Of<RenewalReport, RenewalReportPb>(
            "op.renewed",
            m => new() { Nodes = { m.Nodes.Select(Write) } },
            RenewalReportPb.Parser,
            w => new([.. w.Nodes.Select(Read)])),
        Codec.Of<TrustAuthority, TrustAuthorityPb>(
            "op.trust-authority",
            m => new() { Node = m.Node.Value, Root = m.Root, IsSole = m.IsSole, Key = Bytes(m.Key), By = m.By },
            TrustAuthorityPb.Parser,
            w => new(ModelMapping.Node(w.Node), w.Root, w.IsSole) { Key = [.. w.Key.Span], By = w.By }),
        Codec.Of<AuthorityTrusted, AuthorityTrustedPb>(
            "op.authority-trusted",
            m => new() { Dropped = { m.Dropped } },
            AuthorityTrustedPb.Parser,
            w => new([.. w.Dropped])),
        Codec.Of<DiagnosticsRequest, DiagnosticsRequestPb>(
            "op.diagnostics?",
            m => m.Text is null ? new() { Node = m.Node.Value } : new() { Node = m.Node.Value, Text = m.Text },
            DiagnosticsRequestPb.Parser,
            w => new(ModelMapping.Node(w.Node), w.HasText ? w.Text : null)),
        Codec.Of<DiagnosticsReply, DiagnosticsReplyPb>(
            "op.diagnostics", m => new() { Text = m.Text }, DiagnosticsReplyPb.Parser, w => new(w.Text)),
        Codec.Of<UninstallRequest, UninstallRequestPb>(
            "op.uninstall?",
            m => new() { Node = m.Node.Value, IsCheck = m.IsCheck, Released = { m.Released.Select(id => $"{id}") } },
            UninstallRequestPb.Parser,
            w => new(ModelMapping.Node(w.Node), w.IsCheck) { Released = [.. w.Released.Select(ResourceId.Parse)] }),
        Codec.Of<UninstallReply, UninstallReplyPb>(
            "op.uninstall", m => new() { IsReady = m.IsReady }, UninstallReplyPb.Parser, w => new(w.IsReady)),
    ];

    private static ByteString Bytes(ImmutableArray<byte> bytes) => ByteString.CopyFrom(bytes.AsSpan());

    private static CredentialPollPb Write(CredentialPoll m)
    {
        var wire = new CredentialPollPb
        {
            AskedAt = m.AskedAt,
            Own = m.Own is null ? null : CredentialMapping.WriteRecord(m.Own),
        };
        if (m.KnownIndex is { } known)
            wire.KnownIndex = known;
        return wire;
    }

    private static CredentialUpdatePb Write(CredentialUpdate m)
    {
        var wire = new CredentialUpdatePb
        {
            Generation = m.Generation,
            Index = m.Index,
            Book = m.Book is null ? null : CredentialMapping.Write(m.Book),
        };
        if (m.AskedAt is { } asked)
            wire.AskedAt = asked;
        return wire;
    }

    private static RenewCertificatesPb Write(RenewCertificates m)
    {
        var wire = new RenewCertificatesPb { Node = m.Node.Value, By = m.By };
        wire.Holders.AddRange(m.Holders.Select(node => node.Value));
        if (m.Lifetime is { } lifetime)
            wire.LifetimeTicks = lifetime.Ticks;
        return wire;
    }

    private static NodeRenewalPb Write(NodeRenewal m) =>
        new() { Node = m.Node.Value, Outcome = (int)m.Outcome, Text = m.Text };

    private static NodeRenewal Read(NodeRenewalPb w) =>
        new(ModelMapping.Node(w.Node), ModelMapping.Enum<RenewalOutcome>(w.Outcome), w.Text);
}
