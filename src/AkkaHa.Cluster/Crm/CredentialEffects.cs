using Akka.Actor;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Gives the nodes the committed revocations and tokens, and records their certificates.</summary>
internal sealed class CredentialEffects(CrmContext crm, CrmLog log, CrmObserver observer)
{
    public CredentialsReply Describe(ClusterState state) => new(
        state.Credentials with { Tokens = state.Credentials.Tokens.ConvertAll(token => token with { Hash = "" }) },
        observer.Current().Clock);

    public void OnPoll(CredentialPoll poll, IActorRef asker)
    {
        if (!log.HasAuthority)
            return;
        var book = log.Committed.Credentials;
        asker.Tell(Update(poll.KnownIndex == book.ChangedIndex ? null : book, poll.AskedAt));
        if (poll.Own is { } own && crm.Node.Nodes.ContainsKey(own.Node) && own.Refusal(log.Projected) is null)
            log.Offer([own]);
    }

    /// <summary>Sends a change ahead of the reply to its operator, who may use a new token at once.</summary>
    public void OnCommitted(CommittedEntry committed)
    {
        if (committed is not { IsApplied: true, Entry.Command: CredentialCommand }
            || committed.Entry.Epoch != log.Epoch)
            return;
        var (seen, book) = (observer.Observed, log.Committed.Credentials);
        foreach (var node in seen.Members.Where(book.Nodes.ContainsKey))
            crm.Tell(node, ActorNames.Credentials, Update(book, askedAt: null));
    }

    private CredentialUpdate Update(CredentialBook? book, long? askedAt) =>
        new(log.Committed.Configuration?.Generation ?? 0, log.Committed.AppliedIndex, book, askedAt);
}
