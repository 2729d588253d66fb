using AkkaHa.Cluster.Credentials;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Settings;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Credentials;

/// <summary>
/// A daemon's certificate, its copy of the revocations, and the authority's key if that is on its host.
/// </summary>
internal sealed class NodeCredentials : ICredentialHost
{
    private readonly NodeName _self;
    private readonly TrustedAuthorities _trusted;
    private readonly NodeGateway _gateway;
    private readonly TimeProvider _time;
    private readonly OwnCertificate _own;
    private readonly CredentialFile _file;
    private readonly Lock _saving = new();

    public NodeCredentials(Func<NodeSettings> settings, NodeGateway gateway, TimeProvider time, Action<string> warn)
    {
        (_self, _gateway, _time) = (settings().Node, gateway, time);
        _own = new OwnCertificate(settings().Tls!.Files, time);
        _trusted = new TrustedAuthorities(settings().Tls!.Files, time);
        _file = new CredentialFile(settings().DataDirectory, warn);
        List = new AccessList(
            _self.Value, () => settings().Nodes.Values.Select(n => new ListedNode(n.Names, n.Host, n.Port)), time);
        List.Take(_file.Read());
    }

    public AccessList List { get; }

    public async Task SaveAsync()
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_saving)
            _file.Write(List.Book);
    }

    public async Task<RecordCertificate?> ReadOwnAsync()
    {
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        return _own.Facts() is { } facts ? new(_self, facts, HasAuthorityKey: Authority() is not null) : null;
    }

    public async Task<object> AnswerAsync(IHostRequest request) => request switch
    {
        PrepareRenewal when _own.Prepare() is var (current, signingRequest) =>
            new SigningRequest([.. current], [.. signingRequest]) { Clock = _time.GetUtcNow() },
        InstallCertificate install => new RenewalReport([Install(install)]),
        TrustAuthority trust => Trust(trust),
        RenewCertificates renew when renew.Lifetime < CertificateRenewal.MinLifetime
            || renew.Lifetime > CertificateRenewal.MaxLifetime =>
            new CommandRefused("A certificate lasts from 1m to 36500d.") { IsInputWrong = true },
        RenewCertificates renew when Authority() is { } authority =>
            await new CertificateRenewal(authority, Book, AskAsync) { Lifetime = renew.Lifetime, By = renew.By }
                .RunAsync(renew.Holders).ConfigureAwait(false),
        RenewCertificates => new CommandRefused($"{_self} no longer has the authority's key. Use --folder."),
        _ => throw new InvalidOperationException($"{request.GetType().Name} is not supported."),
    };

    /// <summary>While the authority's key is on this host, renews the certificates that are due.</summary>
    public async Task RenewWhenDueAsync(CancellationToken stop)
    {
        var schedule = new RenewalSchedule(_self, _time);
        while (!stop.IsCancellationRequested)
        {
            await Task.Delay(RenewalSchedule.Interval, _time, stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var book = List.Book;
            if (stop.IsCancellationRequested || List.Standing != ListStanding.Current
                || schedule.Due(book) is not [_, ..] due || Authority() is not { } authority)
                continue;
            var renewal = new CertificateRenewal(authority, Book, AskAsync) { IfDueAt = _time.GetUtcNow() };
            foreach (var result in (await renewal.RunAsync(due).ConfigureAwait(false)).Nodes)
            {
                if (schedule.IsNewFailure(book.Nodes[result.Node].Current, result))
                    _gateway.Record(
                        new(EventKinds.CertificateEnds, result.Node.Value, $"renewal failed: {result.Text}"));
            }
        }
    }

    private NodeRenewal Install(InstallCertificate request)
    {
        var (old, now) = _own.Install(request.Certificate.AsSpan(), List.Book);
        var text = $"{_self} has a new certificate until {now.Expires:u}, which replaces {old.Serial}";
        _gateway.Record(new RecordEvent(EventKinds.CertificateRenewed, _self.Value, text) { By = request.By });
        _gateway.Publish(new CertificateInstalled());
        return new(_self, RenewalOutcome.Renewed, text);
    }

    private AuthorityTrusted Trust(TrustAuthority request)
    {
        if (!request.IsSole)
        {
            _trusted.Add(request.Root);
            return new([]);
        }

        var dropped = _trusted.Keep(request.Root, request.Key.AsSpan());
        var text = $"{_self} trusts only the new certificate authority";
        _gateway.Record(new RecordEvent(EventKinds.CertificateRenewed, _self.Value, text) { By = request.By });
        _gateway.Publish(new CertificateInstalled());
        return new(dropped);
    }

    private CredentialBook Book() => List.Book;

    private Task<object> AskAsync(IHostRequest request) =>
        _gateway.AskAsync(request, request.Timeout, CancellationToken.None);

    private CertificateAuthority? Authority() => _trusted.WithKey;
}
