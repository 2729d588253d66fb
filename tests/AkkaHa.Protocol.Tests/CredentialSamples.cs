using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Protocol.Tests;

internal static class CredentialSamples
{
    private static readonly NodeName Node = new("pve1");
    private static readonly DateTimeOffset Time = DateTimeOffset.UnixEpoch;
    private static readonly CertificateFacts Facts = new("pve1.example.org", "4A", Time, Time.AddDays(9));

    public static CredentialBook Book => new()
    {
        ChangedIndex = 7,
        Nodes = CredentialBook.Empty.Nodes.Add(Node, new(Facts, true) { Replaced = ["49"] }),
        Revocations = [new("alice", "1F", Time)],
        Tokens =
        [
            new("ci", "admin", "AB", Time, Time.AddDays(1)) { CreatedBy = "me", RevokedAt = Time },
            new("prometheus", "viewer", "CD", Time, Time.AddDays(1)),
        ],
    };

    public static IEnumerable<LogCommand> Commands =>
    [
        new RecordCertificate(Node, Facts, true),
        new RevokeCertificate("alice", "1F") { At = Time, IsForced = true },
        new RetireCertificate(Node, Time),
        new CreateToken("ci", "admin", "AB", TimeSpan.FromDays(1)) { At = Time, By = "me" },
        new RevokeToken("ci") { At = Time },
    ];

    public static IEnumerable<object> Messages =>
    [
        new CredentialPoll(null, 1, null),
        new CredentialPoll(0, 5, new(Node, Facts, true)),
        new CredentialPoll(3, 5, null),
        new CredentialUpdate(1, 2, null, null),
        new CredentialUpdate(1, 2, Book, 5),
        new CredentialsQuery(),
        new CredentialsReply(Book, Time),
        new PrepareRenewal(Node),
        new TrustAuthority(Node, "root", IsSole: true) { Key = [4], By = "me" },
        new AuthorityTrusted(["CN=old"]),
        new SigningRequest([1], [2]),
        new SigningRequest([1], [2]) { Clock = DateTimeOffset.UnixEpoch },
        new InstallCertificate(Node, [3]) { By = "me" },
        new RenewCertificates(Node, [Node], null),
        new RenewCertificates(Node, [Node], TimeSpan.FromDays(1)) { By = "me" },
        new RenewalReport([new(Node, RenewalOutcome.Failed, "no")]),
        new DiagnosticsRequest(Node),
        new DiagnosticsRequest(Node, "text"),
        new DiagnosticsReply("text"),
        new UninstallRequest(Node, IsCheck: true) { Released = [ResourceId.Vm(100)] },
        new UninstallReply(IsReady: true),
    ];
}
