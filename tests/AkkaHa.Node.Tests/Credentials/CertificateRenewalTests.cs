using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Credentials;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Tests.Credentials;

public sealed class CertificateRenewalTests : IDisposable
{
    private static readonly NodeName Pve1 = new("pve1");
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    private readonly string _root = Directory.CreateTempSubdirectory("akkaha-renewal-").FullName;
    private readonly CertificateAuthority _ours;
    private readonly CertificateFiles _files;
    private readonly OwnCertificate _own;
    private CredentialBook _book = CredentialBook.Empty;

    public CertificateRenewalTests()
    {
        _ours = Authority("ours");
        SecretFile.Write($"{_root}/password", "sesame\r\n"u8);
        _files = new($"{_root}/pve1.p12", $"{_root}/password", _ours.CertificateFile);
        _own = new(_files, TimeProvider.System);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task A_renewal_keeps_names_lifetime_and_password_and_changes_the_key()
    {
        _ours.Issue("pve1", ["pve1.example.org", "10.0.0.1"], _files.Certificate, "sesame", Month);
        using var old = _files.Read().Own;

        Assert.Equal(RenewalOutcome.Renewed, (await Renew(Renewal(_ours))).Outcome);

        using var renewed = X509CertificateLoader.LoadPkcs12FromFile(_files.Certificate, "sesame");
        Assert.NotEqual(old.GetPublicKey(), renewed.GetPublicKey());
        Assert.True(renewed.MatchesHostname("pve1.example.org") && renewed.MatchesHostname("10.0.0.1"));
        Assert.Equal(30, _own.Facts()!.Lifetime.TotalDays, tolerance: 0.001);
        Assert.Equal(renewed.Facts(), _own.Facts());
        Assert.Empty(CertificateStatus.Check(_files, ["pve1"], [], DateTimeOffset.UtcNow).Faults);
        Assert.Null(SecretFile.Problem(_files.Certificate));
    }

    [Fact]
    public async Task A_certificate_of_another_authority_with_the_same_name_is_left_alone()
    {
        Authority("other").Issue("pve1", [], _files.Certificate, "sesame", Month);

        await AssertUnchanged(RenewalOutcome.LeftAlone, Renewal(_ours));
    }

    [Fact]
    public async Task A_node_gives_up_the_old_authority_only_once_its_certificate_is_from_the_new_one()
    {
        _ours.Issue("pve1", [], _files.Certificate, "sesame", Month);
        var next = new CertificateAuthority($"{_root}/next", TimeProvider.System);
        next.Create("next", Month);
        var (root, key) = (await File.ReadAllTextAsync(next.CertificateFile), await File.ReadAllBytesAsync(next.KeyFile));
        var trusted = new TrustedAuthorities(_files, TimeProvider.System);
        trusted.Add(root);
        Assert.Throws<InvalidOperationException>(() => trusted.Keep(root, key));
        Assert.Equal(2, _files.Read().Trusted!.Count);

        await Renew(new(next, () => _book, Answer) { ChangesIssuer = true });
        Assert.Contains("AkkaHa cluster", Assert.Single(trusted.Keep(root, key)), StringComparison.Ordinal);

        Assert.Equal("CN=next", Assert.Single(_files.Read().Trusted!).Subject);
        Assert.Null(SecretFile.Problem(trusted.WithKey!.KeyFile));
        Assert.Equal(RenewalOutcome.Renewed, (await Renew(Renewal(trusted.WithKey))).Outcome);
    }

    [Fact]
    public async Task A_node_gets_no_certificate_for_another_name()
    {
        _ours.Issue("alice", [], _files.Certificate, "sesame", Month);

        await AssertUnchanged(RenewalOutcome.Failed, Renewal(_ours));
    }

    [Fact]
    public async Task A_revoked_certificate_is_not_renewed()
    {
        var issued = _ours.Issue("pve1", [], _files.Certificate, "sesame", Month);
        _book = _book.With([new("pve1", issued.Serial, issued.IssuedAt)]);

        await AssertUnchanged(RenewalOutcome.Failed, Renewal(_ours));
    }

    [Fact]
    public async Task A_node_refuses_a_certificate_from_an_issuer_whose_clock_is_wrong()
    {
        _ours.Issue("pve1", [], _files.Certificate, "sesame", Month);

        await AssertUnchanged(RenewalOutcome.Failed, Renewal(new($"{_root}/ours", new Tomorrow())));
    }

    [Theory]
    [InlineData(0.0, 0.0, true)]
    [InlineData(0.05, -0.05, true)]
    [InlineData(0.0, 9000.0, true)]
    [InlineData(-9000.0, -9000.0, false)]
    [InlineData(0.5, 0.5, false)]
    [InlineData(-9000.0, null, false)]
    [InlineData(null, null, false)]
    public async Task A_node_issues_only_if_most_clocks_agree_with_its_own(double? hours2, double? hours3, bool issues)
    {
        var issued = _ours.Issue("pve1", [], _files.Certificate, "sesame", Month);
        Dictionary<NodeName, double?> ahead = new() { [Pve1] = 0, [new("pve2")] = hours2, [new("pve3")] = hours3 };
        _book = _book with
        {
            Nodes = ahead.Keys.ToImmutableSortedDictionary(node => node, _ => new NodeCertificate(_own.Facts()!, true)),
        };

        var result = await Renew(new(_ours, () => _book, AnswerWithClock));

        Assert.Equal(issues ? RenewalOutcome.Renewed : RenewalOutcome.Failed, result.Outcome);
        Assert.Equal(issues, _own.Facts()!.Serial != issued.Serial);

        async Task<object> AnswerWithClock(IHostRequest request) => (await Answer(request), ahead[request.Node]) switch
        {
            (_, null) => throw new TimeoutException(),
            (SigningRequest reply, { } hours) => reply with { Clock = DateTimeOffset.UtcNow.AddHours(hours) },
            var (reply, _) => reply,
        };
    }

    [Theory]
    [InlineData(30, 19, false)]
    [InlineData(30, 21, true)]
    // It ends with its authority, so a new one would last no longer.
    [InlineData(400, 300, false)]
    public async Task An_automatic_renewal_comes_after_two_thirds_of_the_lifetime(int days, int age, bool renews)
    {
        _ours.Issue("pve1", [], _files.Certificate, "sesame", TimeSpan.FromDays(days));

        var result = await Renew(new(_ours, () => _book, Answer) { IfDueAt = DateTimeOffset.UtcNow.AddDays(age) });

        Assert.Equal(renews ? RenewalOutcome.Renewed : RenewalOutcome.LeftAlone, result.Outcome);
    }

    private static async Task<NodeRenewal> Renew(CertificateRenewal renewal) =>
        Assert.Single((await renewal.RunAsync([Pve1])).Nodes);

    private async Task AssertUnchanged(RenewalOutcome expected, CertificateRenewal renewal)
    {
        var before = await File.ReadAllBytesAsync(_files.Certificate);
        Assert.Equal(expected, (await Renew(renewal)).Outcome);
        Assert.Equal(before, await File.ReadAllBytesAsync(_files.Certificate));
    }

    private CertificateRenewal Renewal(CertificateAuthority authority) => new(authority, () => _book, Answer);

    private Task<object> Answer(IHostRequest request)
    {
        if (request is InstallCertificate install)
        {
            _own.Install(install.Certificate.AsSpan(), _book);
            return Task.FromResult<object>(new RenewalReport([new(Pve1, RenewalOutcome.Renewed, "")]));
        }

        var (current, signingRequest) = _own.Prepare();
        return Task.FromResult<object>(new SigningRequest([.. current], [.. signingRequest]));
    }

    private CertificateAuthority Authority(string directory)
    {
        var authority = new CertificateAuthority($"{_root}/{directory}", TimeProvider.System);
        authority.Create("AkkaHa cluster", TimeSpan.FromDays(365));
        return authority;
    }

    private sealed class Tomorrow : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UtcNow.AddDays(1);
    }
}
