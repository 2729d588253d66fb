using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;

namespace AkkaHa.Core.Tests.State;

public sealed class CredentialTests
{
    private static readonly NodeName A = new("a"), B = new("b"), C = new("c");
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1000);
    private static readonly string Hash = new('A', 64);

    private ClusterState _state = ClusterState.Empty;
    private Observations _seen =
        new() { Now = TimeSpan.Zero, LeadingSince = TimeSpan.Zero, Clock = Now, Members = [A, B, C] };

    public CredentialTests()
    {
        Commit(new Genesis(
            Guid.NewGuid(), _seen.Members.ToImmutableSortedDictionary(n => n, n => new Voter(n, Guid.NewGuid(), 1))));
        foreach (var node in _seen.Members)
        {
            _state = _state.With(new NodeRecord(node, node.Value, NodeCondition.Offline));
            Commit(new RecordCertificate(node, Certificate(node.Value, $"1{node}".ToUpperInvariant()), false));
        }
    }

    [Fact]
    public void Revoking_a_name_affects_only_its_certificates_issued_so_far()
    {
        Assert.Null(Submit(new RevokeCertificate("Alice", "")));

        Assert.True(IsRevoked(Certificate("alice", "1")));
        Assert.False(IsRevoked(Certificate("alice", "2") with { IssuedAt = Now.AddSeconds(1) }));
        Assert.False(IsRevoked(Certificate("alice.smith", "3")));
    }

    [Fact]
    public void A_serial_number_revokes_one_certificate_of_one_holder()
    {
        Assert.Null(Submit(new RevokeCertificate("alice", CertificateFacts.NormalizeSerial("00:0f:a0"))));

        Assert.True(IsRevoked(Certificate("alice", "FA0")));
        Assert.False(IsRevoked(Certificate("alice", "FA1")));
        Assert.False(IsRevoked(Certificate("bob", "FA0")));
    }

    [Fact]
    public void A_node_is_revoked_whatever_its_certificate_is_called_and_whenever_it_was_issued()
    {
        var used = Certificate("host-3.example.org", "77") with { IssuedAt = Now.AddMinutes(5) };
        Commit(new RecordCertificate(C, used, false));

        Assert.Null(Submit(new RevokeCertificate("c", "")));

        Assert.True(IsRevoked(used));
        Assert.True(IsRevoked(Certificate("host-3.example.org", "76")));
    }

    [Theory]
    [InlineData("")]
    [InlineData("1B")]
    public void A_revocation_that_would_cost_quorum_is_refused_even_with_force(string serial)
    {
        _seen = _seen with { Unreachable = [C] };

        Assert.Contains("would lose quorum", Submit(new RevokeCertificate("b", serial) { IsForced = true }),
            StringComparison.Ordinal);
        Assert.Null(Submit(new RevokeCertificate("c", "")));
    }

    [Fact]
    public void A_node_that_is_revoked_and_still_a_member_counts_for_no_quorum()
    {
        Assert.Null(Submit(new RevokeCertificate("c", "")));

        Assert.Contains("would lose quorum", Submit(new RevokeCertificate("b", "")), StringComparison.Ordinal);
    }

    [Fact]
    public void A_revocation_waits_until_every_member_has_reported_its_certificate()
    {
        _state = _state with { Credentials = _state.Credentials with { Nodes = _state.Credentials.Nodes.Remove(B) } };

        Assert.Contains(
            "certificate of b is not known", Submit(new RevokeCertificate("alice", "")), StringComparison.Ordinal);
    }

    [Fact]
    public void A_removed_node_is_revoked_once_it_has_left_and_can_return_with_a_new_certificate()
    {
        Remove(C);
        Assert.Null(NodeRemoval.Next(_state, C, _seen).Command);

        _seen = _seen with { Members = [A, B] };
        Commit(NodeRemoval.Next(_state, C, _seen).Command!);

        Assert.Equal(new NodeRemoval(), NodeRemoval.Next(_state, C, _seen));
        Assert.True(IsRevoked(Certificate("c", "1C")));
        Assert.False(IsRevoked(Certificate("c", "2C") with { IssuedAt = Now.AddSeconds(1) }));
    }

    [Fact]
    public void A_removal_revokes_no_certificate_that_other_nodes_share()
    {
        var shared = Certificate("c", "99");
        foreach (var node in _seen.Members)
            Commit(new RecordCertificate(node, shared, false));
        Remove(C);
        _seen = _seen with { Members = [A, B] };

        Commit(NodeRemoval.Next(_state, C, _seen).Command!);

        Assert.Equal(new NodeRemoval(), NodeRemoval.Next(_state, C, _seen));
        Assert.False(IsRevoked(shared));
    }

    [Fact]
    public void A_certificate_counts_as_replaced_until_its_node_uses_it_again()
    {
        var first = _state.Credentials.Nodes[A].Current;
        Commit(new RecordCertificate(A, Certificate("a", "2A"), false));
        Assert.True(_state.Credentials.IsReplaced(first));

        Commit(new RecordCertificate(A, first, false));
        Assert.False(_state.Credentials.IsReplaced(first));
    }

    [Fact]
    public void A_token_name_is_free_again_once_the_token_is_revoked()
    {
        var create = new CreateToken("ci", "operator", Hash, TimeSpan.FromDays(1));
        Assert.Null(Submit(create));
        Assert.Contains("exists already", Submit(create), StringComparison.Ordinal);

        Assert.Null(Submit(new RevokeToken("ci")));
        Assert.Null(Submit(create with { Hash = new('B', 64) }));

        var token = Assert.Single(_state.Credentials.Tokens);
        Assert.Equal(('B', Now.AddDays(1)), (token.Hash[0], token.Expires));
        Assert.Contains("no token", Submit(new RevokeToken("cj")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "admin", 1)]
    [InlineData("a/b", "admin", 1)]
    [InlineData("..", "admin", 1)]
    [InlineData("ci", "root", 1)]
    [InlineData("ci", "admin", 0)]
    [InlineData("ci", "admin", 3651)]
    public void An_invalid_token_is_refused(string name, string role, int days) =>
        Assert.NotNull(Submit(new CreateToken(name, role, Hash, TimeSpan.FromDays(days))));

    [Theory]
    [InlineData(90, 82, 0)]
    [InlineData(90, 84, 1)]
    [InlineData(90, 91, 0)]
    [InlineData(5, 4, 0)]
    public void Only_a_long_lived_token_warns_before_it_expires(int lifetime, int age, int problems)
    {
        Submit(new CreateToken("ci", "viewer", Hash, TimeSpan.FromDays(lifetime)));

        Assert.Equal(problems, TokenProblems.Of(_state, Now.AddDays(age)).Count());
    }

    [Fact]
    public void An_older_book_shows_which_revocations_it_lacks()
    {
        Submit(new CreateToken("ci", "viewer", Hash, TimeSpan.FromDays(1)));
        var backup = _state.Credentials;
        Submit(new RevokeToken("ci"));
        Submit(new RevokeCertificate("alice", "1"));

        Assert.Equal(["the certificate 1 of alice", "the token ci"], backup.RevocationsLostSince(_state.Credentials));
        Assert.Empty(_state.Credentials.RevocationsLostSince(backup));
    }

    private static CertificateFacts Certificate(string name, string serial) =>
        new(name, serial, Now.AddDays(-1), Now.AddDays(9));

    private bool IsRevoked(CertificateFacts certificate) => _state.Credentials.RevocationOf(certificate) is not null;

    private void Remove(NodeName node)
    {
        Commit(new RemoveNode(node));
        Commit(VoterUpkeep.Without(_state.Configuration!, node));
    }

    private string? Submit(LogCommand command)
    {
        var (commands, refusal) = Submissions.Decide(_state, command, _seen, ManagerSettings.Default);
        foreach (var each in commands)
            Commit(each);
        return refusal;
    }

    private void Commit(LogCommand command)
    {
        (_state, var refusal) =
            ClusterStateMachine.Apply(_state, new LogEntry(_state.AppliedIndex + 1, Epoch.None, command));
        Assert.Null(refusal);
    }
}
