using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Protocol.Wire.Guests;
using static AkkaHa.Protocol.Wire.TimeMapping;

namespace AkkaHa.Protocol.Wire.Operator;

/// <summary>The stored form of the credential book and its commands.</summary>
internal static class CredentialMapping
{
    public static CredentialBookPb Write(CredentialBook m) => new()
    {
        ChangedIndex = m.ChangedIndex,
        Nodes = { m.Nodes.Select(node => Write(node.Key, node.Value)) },
        Revocations =
        {
            m.Revocations.Select(r => new RevocationPb { Name = r.Name, Serial = r.Serial, AtTicks = r.At.UtcTicks }),
        },
        Tokens = { m.Tokens.Select(Write) },
    };

    public static CredentialBook Read(CredentialBookPb? w) => w is null ? CredentialBook.Empty : new()
    {
        ChangedIndex = w.ChangedIndex,
        Nodes = w.Nodes.ToImmutableSortedDictionary(
            node => ModelMapping.Node(node.Node),
            node => new NodeCertificate(Read(node.Current), node.HasAuthorityKey) { Replaced = [.. node.Replaced] }),
        Revocations = [.. w.Revocations.Select(r => new Revocation(r.Name, r.Serial, Time(r.AtTicks)))],
        Tokens = [.. w.Tokens.Select(Read)],
    };

    public static CredentialCommandPb Write(CredentialCommand command) => command switch
    {
        RecordCertificate c => new() { RecordCertificate = WriteRecord(c) },
        RevokeCertificate c => new()
        {
            RevokeCertificate =
                new() { Name = c.Name, Serial = c.Serial, AtTicks = c.At.UtcTicks, Forced = c.IsForced },
        },
        RetireCertificate c => new() { RetireCertificate = new() { Node = c.Node.Value, AtTicks = c.At.UtcTicks } },
        CreateToken c => new()
        {
            CreateToken = new()
            {
                Name = c.Name,
                Role = c.Role,
                Hash = c.Hash,
                LifetimeTicks = c.Lifetime.Ticks,
                AtTicks = c.At.UtcTicks,
                By = c.By,
            },
        },
        RevokeToken c => new() { RevokeToken = new() { Name = c.Name, AtTicks = c.At.UtcTicks } },
        _ => throw new ArgumentException($"{command.GetType().Name} has no wire form", nameof(command)),
    };

    public static CredentialCommand Read(CredentialCommandPb wire) => wire switch
    {
        { RecordCertificate: { } w } => ReadRecord(w),
        { RevokeCertificate: { } w } =>
            new RevokeCertificate(w.Name, w.Serial) { At = Time(w.AtTicks), IsForced = w.Forced },
        { RetireCertificate: { } w } => new RetireCertificate(ModelMapping.Node(w.Node), Time(w.AtTicks)),
        { CreateToken: { } w } => new CreateToken(w.Name, w.Role, w.Hash, TimeSpan.FromTicks(w.LifetimeTicks))
        {
            At = Time(w.AtTicks),
            By = w.By,
        },
        { RevokeToken: { } w } => new RevokeToken(w.Name) { At = Time(w.AtTicks) },
        _ => throw ModelMapping.Missing("command"),
    };

    public static NodeCertificatePb WriteRecord(RecordCertificate m) =>
        Write(m.Node, new(m.Certificate, m.HasAuthorityKey));

    public static RecordCertificate ReadRecord(NodeCertificatePb w) =>
        new(ModelMapping.Node(w.Node), Read(w.Current), w.HasAuthorityKey);

    private static NodeCertificatePb Write(NodeName node, NodeCertificate m) => new()
    {
        Node = node.Value,
        Current = new()
        {
            Name = m.Current.Name,
            Serial = m.Current.Serial,
            IssuedTicks = m.Current.IssuedAt.UtcTicks,
            ExpiresTicks = m.Current.Expires.UtcTicks,
        },
        HasAuthorityKey = m.HasAuthorityKey,
        Replaced = { m.Replaced },
    };

    private static CertificateFacts Read(CertificateFactsPb? w) => w is null
        ? throw ModelMapping.Missing("certificate")
        : new(w.Name, w.Serial, Time(w.IssuedTicks), Time(w.ExpiresTicks));

    private static ApiTokenPb Write(ApiToken m)
    {
        var wire = new ApiTokenPb
        {
            Name = m.Name,
            Role = m.Role,
            Hash = m.Hash,
            CreatedTicks = m.CreatedAt.UtcTicks,
            ExpiresTicks = m.Expires.UtcTicks,
            CreatedBy = m.CreatedBy,
        };
        if (m.RevokedAt is { } revoked)
            wire.RevokedTicks = revoked.UtcTicks;
        return wire;
    }

    private static ApiToken Read(ApiTokenPb w) =>
        new(w.Name, w.Role, w.Hash, Time(w.CreatedTicks), Time(w.ExpiresTicks))
        {
            CreatedBy = w.CreatedBy,
            RevokedAt = Time(w.HasRevokedTicks, w.RevokedTicks),
        };
}
